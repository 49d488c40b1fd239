tier: nightly
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true}
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: a, on: h1, idle: 1}
steps:
  - virsh: {on: h1, vm: a1, say: "define {xml}"}
  - qf: {say: "host drain h1", mentions: [DRAINED]}
  - qf: {say: "host resume h1", mentions: [RETURNED to h1, v1, a1]}
  - shut-down: h1
  # A guest that migrates goes on writing under the name of the host on which it booted.
  - hold: {writing: {vm: v1, on: h1}, for: 4s}
  - power-on: h1
  - await: {process: {vm: v1, on: h1}, within: 90s}
  - qf: host return h1
  - qf: host drain h3
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - await-recovery: {vm: a1, is: running, on: h2}
  - qf: host resume h3
  - qf: {say: "vm migrate a1", mentions: ["MIGRATED: VM a1 is on h3"]}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - qf: {say: "host return h1", mentions: ["RETURNED to h1: v1"]}
  - await-recovery: {vm: a1, is: running, on: h3}
  - virsh: {on: h3, vm: a1, say: "undefine a1"}
expect:
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok}
