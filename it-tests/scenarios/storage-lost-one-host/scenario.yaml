tier: nightly
hosts: 3
storages: 3
recovery: restart
settings:
  selfFence: {scope: lost-storage, hangingDisks: alert}
  storages:
    - {id: s1, path: /qf/s1/quorumfence.cell, mount: /qf/s1, lostAfter: 8s, vmDisks: [/qf/vm/v1.raw]}
    - {id: s2, path: /qf/s2/quorumfence.cell, mount: /qf/s2, lostAfter: 8s, vmDisks: [/qf/vm/v2.raw]}
    - {id: s3, path: /qf/s3/quorumfence.cell, mount: /qf/s3, lostAfter: 8s}
vms:
  - {name: v1, on: h1}
  - {name: v2, on: h1}
steps:
  - qf: vm policy v1 --hosts h1,h2
  - together:
      - hang: {host: h1, storage: s1}
      - hang: {host: h1, storage: vm, path: /v1.raw}
  - await: {alert: {host: h1, code: vms-without-storage}, within: 35s}
  - hold: {process: {vm: v1, on: h1}, for: 5s}
  - together:
      - fail: {host: h1, storage: s1, error: EIO}
      - fail: {host: h1, storage: vm, path: /v1.raw, error: EIO}
        as: lost
  - together:
      - release: {host: h1, storage: s1, drop: true}
      - release: {host: h1, storage: vm, path: /v1.raw, drop: true}
  - await: {no-process: {vm: v1, on: h1}, within: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - hold: {writing: {vm: v2, on: h1}, for: 10s}
expect:
  fenced: none
  self-fenced: none
  resets: none
  writers: {v1: [h1, h2], v2: [h1]}
  writing: {v1: h2, v2: h1}
  invariants: {I1: ok, I2: ok, I5: ok}
