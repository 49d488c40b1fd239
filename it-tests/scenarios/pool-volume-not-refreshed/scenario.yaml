tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: "pool-create-as shared dir --target /qf/vm/pool --build"}
  - virsh: {on: h2, vm: v1, say: "pool-create-as shared dir --target /qf/vm/pool --build"}
  - virsh: {on: h1, vm: v1, say: "vol-create-as shared data.qcow2 8M --format qcow2"}
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "start v1"}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: {say: recovery, mentions: [v1], lacks: [is local to h1], within: 10s}
  - wait: 2s
  - power-off: h1
  - await-recovery: {vm: v1, is: running, on: h2, within: 28s}
  - virsh: {on: h2, vm: v1, say: "domblklist v1", mentions: [data.qcow2]}
expect:
  resets: none
