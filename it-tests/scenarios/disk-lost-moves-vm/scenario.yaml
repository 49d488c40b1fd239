tier: nightly
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 8s}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1,h2
  - fail: {host: all, storage: vm, path: /v1.raw, error: EIO}
  - await: {alert: {host: h1, code: vms-without-storage}, within: 20s}
  - hold: {process: {vm: v1, on: h1}, for: 8s}
  - mend: {host: [h2, h3], storage: vm, path: /v1.raw}
  - hold: {process: {vm: v1, on: h1}, for: 6s}
  - mend: {host: h1, storage: vm, path: /v1.raw}
  - await: {writing: {vm: v1, on: h1}, within: 10s}
  - hold: {writing: {vm: v1, on: h1}, for: 8s}
  - fail: {host: h1, storage: vm, path: /v1.raw, error: EIO}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
expect:
  fenced: none
  self-fenced: none
  resets: none
  writers: {v1: [h1, h2], v2: [h1]}
  writing: {v1: h2, v2: h1}
  invariants: {I1: ok, I2: ok}
