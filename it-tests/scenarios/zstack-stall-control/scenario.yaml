tier: nightly
hosts: 2
agents: false
vm-disks: rbd
vms: [{name: v1, on: h1}]
steps:
  - await: {watched: v1}
  - stall-qemu: {vm: v1, on: h1}
  - cut: {host: h1, planes: management}
  - await: {not-watched: v1, within: 60s}
  - zstack: {vm: v1, on: h1, plugin: false, pre-fence: true, mentions: [h1 is judged dead, started the VM on h2]}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - continue-qemu: {vm: v1, on: h1}
  - await: {writing: {vm: v1, on: h1}}
  - await: {writing: {vm: v1, on: h2}}
expect:
  order: [h1 stopped writing v1, h2 started writing v1, h1 resumed writing v1]
  invariants: {I1: violated}
