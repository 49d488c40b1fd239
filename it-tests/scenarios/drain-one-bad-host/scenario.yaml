tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}, {name: a, on: h3, idle: 1}] # a1 makes h2 the first choice
steps:
  - virsh: {on: h2, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h2, vm: v1, say: "domrename v1 oldname"}
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "start v1"}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: {say: "host drain h1 --wait 30s", mentions: [DRAINED]}
  - await: {process: {vm: v1, on: h3}, within: 5s}
expect:
  resets: none
