tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: app, xml: app.xml}
steps:
  - virsh: {on: h2, vm: app, say: "define {here}/app.xml"}
  - wait: 3s
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 4M
        virsh -q define {here}/app.xml
        virsh -q start app
  - shell: {on: h2, run: "touch /var/lib/libvirt/quorumfence-backup"}
  - fill: {host: h2, storage: journal}
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - wait: 4s
  - power-off: h1
  - await-recovery: {vm: app, is: running, on: h2, within: 60s}
expect:
  resets: none
