tier: nightly
hosts: 4
storages: 3
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage}
  storages:
    - {id: s1, path: /qf/s1/quorumfence.cell, mount: /qf/s1, lostAfter: 8s, vmDisks: [/qf/vm]}
    - {id: s2, path: /qf/s2/quorumfence.cell, mount: /qf/s2, lostAfter: 8s}
    - {id: s3, path: /qf/s3/quorumfence.cell, mount: /qf/s3, lostAfter: 8s}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1,h2
  - together:
      - fail: {host: h1, storage: all, error: EIO}
      - fail: {host: h1, storage: vm, path: /v1.raw, error: EIO}
  - await: {writing: {vm: v1, on: h2}, within: 40s}
  - qf: vm policy v1 --hosts h2,h3
  - power-off: h2
  - await: {writing: {vm: v1, on: h3}, within: 60s}
expect:
  fenced: h2
  self-fenced: none
  writers: {v1: [h1, h2, h3], v2: [h1]}
  writing: {v1: h3, v2: h1}
  invariants: {I1: ok, I2: ok}
