tier: nightly
version: 6c12e481
profile: normal
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage}
  storages: [{id: s1, path: /qf/s1/quorumfence.cell, mount: /qf/s1, lostAfter: 10s, vmDisks: [/qf/vm]}]
vms: [{name: v1, on: h1}]
steps:
  - upgrade-agent: {host: h1}
  - await: {sees: {host: all, of: all}, within: 60s}
  - wait: 5s
  - fail: {host: h1, storage: vm, error: EIO}
  - await: {alert: {host: h1, code: vms-without-storage}, within: 25s}
  - hold: {process: {vm: v1, on: h1}, for: 6s}
  - fail: {host: h1, storage: all, error: EIO}
  - upgrade-agent: {host: h2}
  - await-recovery: {vm: v1, is: running, on: [h2, h3], within: 70s}
expect:
  fenced: none
  self-fenced: none
  invariants: {I1: ok, I2: ok}
