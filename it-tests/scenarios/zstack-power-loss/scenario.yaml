tier: nightly
hosts: 3
profile: normal
storages: [{id: s1, kind: rados}]
vm-disks: rbd
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - cut: {host: h1, planes: management}
  - zstack: {vm: v1, on: h1, plugin: false, mentions: [h1 is judged dead, the start on h2 failed, vm-seen-elsewhere]}
  - zstack: {vm: v1, on: h1, patience: 0s, mentions: [h1 is judged alive, the VM is Unknown on h1]}
  - heal: h1
  - power-off: h1
  - zstack: {vm: v1, on: h1, pre-fence: true, mentions: [h1 is judged dead, started the VM on h2]}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
expect:
  fenced: h1
  writers: {v1: [h1, h2]}
  invariants: {I1: ok}
