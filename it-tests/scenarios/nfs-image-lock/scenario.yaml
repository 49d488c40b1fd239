tier: nightly
hosts: 2
profile: normal
recovery: restart
vm-disks: nfs
vms: [{name: v1}]
steps:
  - virsh: {on: h1, vm: v1, say: "create {xml}"}
  - await-recovery: {vm: v1, is: running, on: h1, within: 60s}
  - await: {armed: h1}
  - wait: 5s # for h2 to copy the definition
  - power-off: h1
  - await-recovery: {vm: v1, is: waiting, mentions: [image-locked, lock of h1, Failed to get], within: 70s}
  - await-recovery: {vm: v1, is: running, on: h2, within: 150s}
  - virsh: {on: h2, vm: v1, say: domblkinfo v1 vda}
expect:
  fenced: h1
  rung: time
  self-fenced: none
