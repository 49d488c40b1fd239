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
  - qf: {say: status, ends: 2, within: 10s, mentions: [": Storage has stalled after h1 failed", Storage has stalled since then]}
  - wait: 6s
  - qf: {say: status, ends: 2, mentions: [h1 failed], lacks: [storage-majority-lost, storage-lost, HTTPS port]}
  - await-recovery: {vm: v1, is: running, on: [h2, h3], within: 70s}
  - qf: {say: explain vm v1, within: 5s, mentions: ["Incident h1-1: h1 failed.", because its host failed]}
  - qf: {say: events, lacks: [storage-majority-lost]}
expect:
  fenced: h1
  self-fenced: none
  invariants: {I1: ok}
