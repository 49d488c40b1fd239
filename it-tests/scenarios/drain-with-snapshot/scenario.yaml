tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "start v1"}
  - virsh: {on: h1, vm: v1, say: "snapshot-create-as v1 s1 --disk-only"}
  - await-recovery: {vm: v1, is: running, on: h1}
  - wait: 4s
  - qf: {say: "host drain h1 --wait 30s", mentions: [DRAINED]}
  - virsh: {on: h2, vm: v1, say: "snapshot-info v1 s1", mentions: [s1], within: 10s}
  - virsh: {on: h2, vm: v1, say: "domblklist v1", mentions: [v1.s1]}
expect:
  resets: none
