tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: migrate-setspeed v1 1}
  - qf: {say: host drain h1 --wait 0s, ends: 4}
  - shell: {on: h2, run: virsh domstate v1 --reason, mentions: [paused (migrating)], within: 20s}
  - virsh: {on: h1, vm: v1, say: domjobinfo v1, mentions: [Outgoing migration, Memory remaining], within: 10s}
  - power-off: h1
  - virsh: {on: h2, vm: v1, say: domstate v1, mentions: [running], within: 20s}
  - await: {writing: {vm: v1, on: h2}}
expect:
  writers: {v1: [h1, h2]}
  invariants: {I1: ok, I2: ok}
