tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: app, xml: app.xml}
steps:
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 4M
        virsh -q define {here}/app.xml
        virsh -q start app
        virtnbdbackup -n -d app -l full -o /qf/vm/backup/week1
        virsh -q destroy app
        virsh -q start app
        virtnbdbackup -n -d app -l inc -o /qf/vm/backup/week1
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - wait: 4s
  - power-off: h1
  - await-recovery: {vm: app, is: running, on: h2, within: 60s}
  - wait: 4s
  - shell:
      on: h2
      run: |
        test -z "$(virsh -q checkpoint-list app --name)"
        virtnbdbackup -n -d app -l full -o /qf/vm/backup/week2
        virtnbdbackup -n -d app -l inc -o /qf/vm/backup/week2
  - shell:
      on: h2
      run: |
        # The dump of a paused VM makes qemu store its bitmaps.
        virsh suspend app
        virsh dump app /var/lib/libvirt/app.dump
        sleep 3
        kill -9 "$(cat /run/libvirt/qemu/app.pid)"
        sleep 1
  - virsh: {on: h2, vm: app, say: domstate app, mentions: [paused], within: 30s}
  - wait: 4s
  - virsh: {on: h2, vm: app, say: resume app}
  - virsh: {on: h2, vm: app, say: checkpoint-list app, mentions: [virtnbdbackup.0, virtnbdbackup.1]}
  - shell:
      on: h2
      run: |
        virtnbdbackup -n -d app -l inc -o /qf/vm/backup/week2
        kill -9 "$(cat /run/libvirt/qemu/app.pid)"
  - virsh: {on: h2, vm: app, say: checkpoint-list app, lacks: [virtnbdbackup], within: 30s}
  - shell:
      on: h2
      run: |
        if virtnbdbackup -n -d app -l inc -o /qf/vm/backup/week2; then exit 1; fi
        virsh -q checkpoint-list app --name | xargs -rn1 virsh checkpoint-delete app --metadata
        virtnbdbackup -n -d app -l full -o /qf/vm/backup/week3
expect:
  resets: none
