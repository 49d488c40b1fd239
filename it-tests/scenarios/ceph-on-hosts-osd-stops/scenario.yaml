tier: nightly
ceph: hosts
storages: [{id: s1, kind: rados}]
profile: normal
vm-disks: rbd-locked
vms: [{name: v1, on: h1}]
steps:
  - stop-osd: h1
  - await: {osd-down: h1}
  - await: {writing: {vm: v1, on: h1}}
  - start-osd: h1
  - await: {osd-up: h1, within: 60s}
  - await: {writing: {vm: v1, on: h1}}
expect:
  fenced: none
  self-fenced: none
  writers: {v1: [h1]}
