tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, xml: v1.xml}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: start v1}
  - await: {writing: {vm: v1, on: h1}}
  - await-recovery: {vm: v1, is: running, on: h1}
  - virsh: {on: h1, vm: v1, say: snapshot-create-as v1 s1 --disk-only --no-metadata}
  - wait: 4s
  - kill-agent: {host: h1, keep-down: true}
  - virsh: {on: h1, vm: v1, say: blockcommit v1 vda --active --pivot --wait}
  - shell: {on: h1, run: test -e /qf/vm/v1.s1}
  # As with an idle guest, the disk does not become newer than the overlay.
  - shell: {on: h1, run: touch -d 5min /qf/vm/v1.s1}
  - start-agent: h1
  - await: {agent-answers: h1}
  - wait: 10s
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 45s}
  - virsh: {on: h2, vm: v1, say: domblklist v1, mentions: [v1.raw], lacks: [v1.s1]}
expect:
  writers: {v1: [h1, h2]}
  invariants: {I1: ok, I2: ok}
