tier: nightly
recovery: restart
profile: normal
settings: {hook: {mode: enforce}}
version: 6c12e481
vms: [{name: v1, on: h1}]
steps:
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}
  - stop-coordinator: 1
  - start-coordinator: 1
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: {say: host drain h2, within: 20s}
  - await: {armed: h1, within: 60s}
  - wait: 5s
  - power-off: h1
  - await: {writing: {vm: v1, on: h3}, within: 90s}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - await: {sees: {host: all, of: all}, within: 60s}
  - wait: 10s
  - power-off: h3
  - await-recovery: {vm: v1, is: running, on: h1, within: 90s}
  - await: {writing: {vm: v1, on: h1}}
expect:
  fenced: [h1, h3]
  self-fenced: none
  writers: {v1: [h1, h3]}
  writing: {v1: h1}
  invariants: {I1: ok, I2: ok}
