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
        virsh backup-begin app {here}/backup.xml
        # The monitor writes as a guest would.
        virsh qemu-monitor-command app --hmp 'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend "write 0 64k"'
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - wait: 4s
  - power-off: h1
  - await-recovery: {vm: app, is: running, on: h2, within: 60s}
  - virsh: {on: h2, vm: app, say: domblklist app, mentions: [app.qcow2], lacks: [app.qcow2.]}
  - qf: vm policy app --max-restarts 9
  - shell:
      on: h2
      run: |
        virsh checkpoint-create-as app first
        virsh qemu-monitor-command app --hmp 'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend "write 0 2M"'
  - slow: {host: h2, storage: vm, path: /increment, what: writes, by: 100ms}
  - shell: {on: h2, run: "virsh backup-begin app {here}/push.xml; sleep 1; virsh domjobinfo app"}
  - mend: {host: h2, storage: vm, path: /increment}
  - shell:
      on: h2
      run: |
        kill -9 "$(cat /run/libvirt/qemu/app.pid)"
        sleep 1
  - virsh: {on: h2, vm: app, say: domstate app, mentions: [running], within: 30s}
  - wait: 5s
  - shell:
      on: h2
      run: |
        virsh backup-begin app {here}/named.xml
        sleep 2
        qemu-img create -q -f qcow2 -u -b /qf/vm/app.qcow2 -F qcow2 "/qf/vm/app.qcow2.$(date +%s)" 4M
        kill -9 "$(cat /run/libvirt/qemu/app.pid)"
        sleep 1
  - virsh: {on: h2, vm: app, say: domstate app, mentions: [running], within: 30s}
  - wait: 6s
  - shell:
      on: h2
      run: |
        qemu-img create -q -f qcow2 -u -b /qf/vm/app.qcow2 -F qcow2 /qf/vm/scratch 4M
        kill -9 "$(cat /run/libvirt/qemu/app.pid)"
  - await-recovery: {vm: app, is: held, mentions: [/qf/vm/scratch]}
expect:
  resets: none
