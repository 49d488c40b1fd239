tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: a, on: h1, idle: 1}
steps:
  - virsh: {on: h1, vm: a1, say: "define {xml}"}
  - qf: host drain h3
  - qf: {say: "host drain h1 --why firmware", mentions: [DRAINED]}
  - await: {process: {vm: v1, on: h2}, within: 5s}
  - await: {process: {vm: a1, on: h2}, within: 5s}
  # A guest that migrates goes on writing under the name of the host on which it booted.
  - hold: {writing: {vm: v1, on: h1}, for: 4s}
  - qf: {say: "host drain h2", ends: 3, mentions: [NOT EMPTY, h1 and h3 are drained]}
  - together:
      - cut: h2
      - hang: {host: h2, storage: all}
  - await: {no-process: {vm: v1, on: h2}, within: 20s}
  - together:
      - heal: h2
      - mend: {host: h2, storage: all}
  - await: {phase: {host: h2, is: JOINED}, within: 30s}
  - await-recovery: {vm: v1, is: blocked, mentions: [no-host, are drained]}
  - qf: host resume h3
  - await: {writing: {vm: v1, on: h3}, within: 60s}
  - await-recovery: {vm: a1, is: running, on: h3}
  - virsh: {on: h3, vm: a1, say: "undefine a1"}
expect:
  self-fenced: h2
  writing: {v1: h3}
  invariants: {I1: ok, I2: ok}
