tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, xml: v1.xml}]
steps:
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: start v1}
  - await: {writing: {vm: v1, on: h1}}
  - await-recovery: {vm: v1, is: running, on: h1}
  - virsh: {on: h1, vm: v1, say: blockcopy v1 vda /qf/vm/copy.raw --format raw --transient-job --wait}
  - virsh: {on: h1, vm: v1, say: dumpxml v1, mentions: ["ready='yes'"], within: 5s}
  - wait: 3s
  - power-off: h1
  - await-recovery: {vm: v1, is: held, mentions: [block-job]}
  - hold: {no-process: {vm: v1, on: all}, for: 5s}
  - power-on: h1
  - await-recovery: {vm: v1, is: running, within: 60s}
  - virsh: {vm: v1, say: domblklist v1, mentions: [v1.raw], lacks: [copy.raw]}
expect:
  fenced: h1
  invariants: {I1: ok}
