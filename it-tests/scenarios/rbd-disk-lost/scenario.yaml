tier: nightly
hosts: 2
profile: normal
vm-disks: rbd
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 10s}
vms: [{name: v1, on: h1}]
steps:
  - ceph: [osd, set, pause]
  - await: {alert: {host: h1, code: vm-disk-hangs}, within: 35s}
  - hold: {process: {vm: v1, on: h1}, for: 15s}
  - ceph: [osd, unset, pause]
  - await: {writing: {vm: v1, on: h1}, within: 30s}
  - ceph: [osd, blocklist, add, 10.77.2.1]
  - await: {alert: {host: h1, code: vm-disk-failed}, within: 10s}
  - await: {writing: {vm: v1, on: h2}, within: 90s}
expect:
  fenced: none
  self-fenced: none
  writers: {v1: [h1, h2]}
  invariants: {I1: ok}
