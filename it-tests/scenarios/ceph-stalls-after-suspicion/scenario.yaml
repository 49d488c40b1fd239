tier: nightly
storages: [{id: s1, kind: rados}]
profile: normal
vm-disks: rbd-locked
recovery: restart
settings:
  hook: {mode: enforce}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - vm-metadata: {vm: v1, on: h1, policy: "hosts='h1 h3'"}
  - await-recovery: {vm: v1, mentions: [h3]}
  - wait: 3s
  - power-off: h1
  - await: {suspects: {host: h2, of: h1}}
  - ceph: [osd, set, pause]
  - await: {not-writing: {vm: v2, on: h2}}
  - hold: {no-process: {vm: v1, on: h3}, for: 25s}
  - ceph: [osd, unset, pause]
  - await: {writing: {vm: v2, on: h2}}
  - await: {process: {vm: v1, on: h3}, within: 4s}
  - await: {writing: {vm: v1, on: h3}, within: 20s}
expect:
  fenced: h1
  self-fenced: none
  new-writers: {vm: v1, of: power-off, count: 1}
  invariants: {I1: ok}
