tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: a, on: h1, idle: 1}
  - {name: v2}
steps:
  - virsh: {on: h1, vm: a1, say: "define {xml}"}
  - await-recovery: {vm: a1, is: running}
  - qf: vm policy a1 --max-restarts 0
  - wait: 5s
  - stop-vm: {vm: a1, on: h1, how: kill}
  - await-recovery: {vm: a1, is: held, mentions: [crash-loop], within: 20s}
  - virsh: {on: h1, vm: a1, say: "detach-disk a1 vda --config"}
  - virsh: {on: h1, vm: a1, say: "attach-disk a1 /qf/vm/v2.raw vda --config --sourcetype file --subdriver raw --cache none --mode shareable"}
  - wait: 7s
  - qf: vm retry a1
  - await-recovery: {vm: a1, is: running, on: h1, within: 20s}
  - virsh: {on: h1, vm: a1, say: "domblklist a1", mentions: [v2.raw], lacks: [a1.raw]}
  - virsh: {on: h1, vm: a1, say: "domblklist a1 --inactive", mentions: [v2.raw], lacks: [a1.raw]}
expect:
  fenced: none
