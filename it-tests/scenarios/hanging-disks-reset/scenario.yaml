tier: nightly
storages: 3
profile: normal
recovery: restart
watchdog-action: "off"
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 10s}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - qf: vm policy v1 --hosts h1,h3
  - hold: {writing: {vm: v1, on: h1}, for: 15s}
  - hang: {host: all, storage: vm}
  - await: {alert: {host: h1, code: vm-disk-hangs}, within: 35s}
  - hold: {process: {vm: v1, on: h1}, for: 45s}
  - release: {host: [h2, h3], storage: vm}
    as: others-work
  - await: {writing: {vm: v1, on: h3}, within: 90s}
expect:
  fenced: h1
  self-fenced: h1
  writers: {v1: [h1, h3], v2: [h2]}
  writing: {v1: h3, v2: h2}
  order: [others-work, h1 is off]
  invariants: {I1: ok, I2: ok}
