tier: nightly
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 8s}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1
  - hang: {host: h1, storage: vm, path: /v1.raw}
  - await: {alert: {host: h1, code: vms-without-storage}, within: 30s}
  - lose-locks: {host: h1, storage: vm, path: /v1.raw}
  - hold: {not-writing: {vm: v1, on: h1}, for: 6s}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
expect:
  fenced: none
  self-fenced: none
  resets: none
  writing: {v1: h1, v2: h1}
  invariants: {I1: ok, I2: ok}
