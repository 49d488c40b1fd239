tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage, lostAfter: 10s}}
vms: [{name: v1, xml: v1.xml}]
steps:
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: start v1}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: vm policy v1 --hosts h1,h2
  - fail: {host: h1, storage: vm, path: /v1.raw, error: EIO}
  - await: {writing: {vm: v1, on: h2}, within: 70s}
expect:
  resets: none
  writers: {v1: [h1, h2]}
  invariants: {I1: ok, I2: ok}
