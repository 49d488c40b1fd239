tier: nightly
recovery: restart
hosts: 3
storages: 3
profile: normal
settings: {hook: {mode: enforce, deadline: 5s}}
vms: [{name: v1}]
steps:
  - qf: {say: host drain h3, within: 20s}
  - slow: {host: all, storage: all, by: 1s}
  - wait: 10s
  - virsh: {on: h1, vm: v1, say: "create {xml}"}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 150s}
expect:
  fenced: [h1]
  self-fenced: none
  invariants: {I1: ok, I2: ok}
