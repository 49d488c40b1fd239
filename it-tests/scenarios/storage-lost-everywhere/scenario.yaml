tier: nightly
hosts: 3
storages: 3
recovery: restart
settings:
  selfFence: {scope: lost-storage}
  storages:
    - {id: s1, path: /qf/s1/quorumfence.cell, mount: /qf/s1, lostAfter: 8s, vmDisks: [/qf/vm/v1.raw]}
    - {id: s2, path: /qf/s2/quorumfence.cell, mount: /qf/s2, lostAfter: 8s}
    - {id: s3, path: /qf/s3/quorumfence.cell, mount: /qf/s3, lostAfter: 8s}
vms:
  - {name: v1, on: h1}
steps:
  - together:
      - fail: {host: all, storage: s1, error: EIO}
      - fail: {host: all, storage: vm, path: /v1.raw, error: EIO}
  - await: {alert: {host: h1, code: vms-without-storage}, within: 25s}
  - hold: {process: {vm: v1, on: h1}, for: 15s}
  - together:
      - mend: {host: all, storage: s1}
      - mend: {host: all, storage: vm, path: /v1.raw}
  - await: {writing: {vm: v1, on: h1}, within: 20s}
expect:
  fenced: none
  self-fenced: none
  resets: none
  writers: {v1: [h1]}
  writing: {v1: h1}
  invariants: {I1: ok, I5: ok}
