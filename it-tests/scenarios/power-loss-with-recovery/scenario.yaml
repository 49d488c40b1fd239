hosts: 3
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
steps:
  - qf: vm policy v1 --hosts h1,h2
  - virsh: {on: h3, vm: v1, say: "create {xml}", refused: "does not start here"}
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - await-recovery: {vm: v1, is: running, on: h2}
  - virsh: {on: h3, vm: v1, say: "create {xml}", refused: "does not start here"}
expect:
  fenced: h1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok}
