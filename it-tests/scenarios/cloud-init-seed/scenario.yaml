tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: "pool-create-as boot dir --target /var/lib/libvirt/boot --build"}
  - virsh: {on: h1, vm: v1, say: "vol-create-as boot seed.iso 1M"}
  - virsh: {on: h1, vm: v1, say: "create {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - virsh: {on: h1, vm: v1, say: "vol-delete seed.iso --pool boot"}
  - await-recovery: {vm: v1, is: running, on: h1}
  - wait: 4s
  - power-off: h1
  - await-recovery: {vm: v1, is: running, on: h2, within: 22s}
  - virsh: {on: h2, vm: v1, say: "domblklist v1", mentions: [v1.raw], lacks: [seed.iso]}
  - await: {writing: {vm: v1, on: h2}}
expect:
  resets: none
