tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: v2}
  - {name: a, on: h1, idle: 1}
steps:
  - await-recovery: {vm: v1, is: running}
  - await-recovery: {vm: a1, is: running}
  - wait: 3s
  - shut-down: h2
  - stop-vm: {vm: a1, on: h1}
  - virsh: {on: h1, vm: v1, say: "blockcopy v1 vda /qf/vm/v2.raw --format raw --reuse-external --wait --pivot"}
  # v1's guest writes the disk that was made for v2.
  - await: {writing: {vm: v2, on: h1}, within: 10s}
  - virsh: {on: h1, vm: v1, say: "domblklist v1", mentions: [v2.raw], lacks: [v1.raw]}
  - wait: 12s
  - together:
      - power-off: h1
      - stop-coordinator: 1
  - power-on: h2
  - start-coordinator: 1
  - await-recovery: {vm: v1, is: held, mentions: [catalog-behind], within: 60s}
  - hold: {no-process: {vm: [v1, a1], on: h2}, for: 10s}
expect:
  writers: {v1: [h1], v2: [h1]}
  invariants: {I1: ok, I2: ok}
