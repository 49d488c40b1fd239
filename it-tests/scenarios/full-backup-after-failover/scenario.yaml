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
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - shut-down: h2
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - wait: 3s
  - virsh: {on: h1, vm: app, say: checkpoint-list app, mentions: [virtnbdbackup.0, virtnbdbackup.1]}
  - shell: {on: h1, run: "virtnbdbackup -n -d app -l inc -o /qf/vm/backup/week2"}
expect:
  resets: none
