tier: nightly
ceph: hosts
storages: [{id: s1, kind: rados}]
profile: normal
vm-disks: rbd-locked
recovery: restart
settings:
  hook: {mode: enforce}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - wait: 3s
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 70s}
  - await-recovery: {vm: v1, is: running, on: [h2, h3]}
  - await: {event: h3 started writing v1, within: 60s}
  - await: {writing: {vm: v2, on: h2}}
expect:
  fenced: h1
  self-fenced: none
  new-writers: {vm: v1, of: power-off, count: 1}
  invariants: {I1: ok}
