tier: nightly
version: 3d5ff5e7
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}, {name: v2, on: h1}]
steps:
  - shut-down: h3
  - upgrade-agent: {host: h1, to: 77855833}
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - upgrade-agent: {host: h2, to: 77855833}
  - await: {phase: {host: h2, is: JOINED}, within: 60s}
  - upgrade-agent: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - upgrade-agent: h2
  - await: {phase: {host: h2, is: JOINED}, within: 60s}
  - stop-coordinator: 1
  - start-coordinator: 1

  - power-on: h3
  - await: {phase: {host: h3, is: JOINED}, within: 90s}
  - await: {sees: {host: all, of: all}, within: 60s}
  - virsh: {on: h3, vm: v1, say: "create {xml}"}
  - await-recovery: {vm: v2, is: running, on: h1}
  - migrate-vm: {vm: v2, to: h3}
  - await: {writing: {vm: v1, on: h3}, within: 60s}
  - await: {armed: h3, within: 60s}
  - shell: {on: h1, run: qf-agent --check, ends: 78, mentions: [the agent on h3 is older than 0.6]}
  - qf: {say: status -o json, ends: 1, mentions: [agent-too-old], within: 60s}
  - virsh: {on: h1, vm: v1, say: "create {xml}", refused: vm-seen-elsewhere}

  # Its heartbeats on the storage count, for longer than a proof by time would take.
  - cut: {host: h3}
  - hold: {writing: {vm: v1, on: h3}, for: 20s}
  - await: {process: {vm: v2, on: h3}}

  - power-off: h3
  - ask: {vm: v1, lastHost: h3, destination: h2, until: ALLOW, for: 60s}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - hold: {no-process: {vm: v2, on: [h1, h2]}, for: 10s}
  - {qf: explain vm v2, may-fail: true}
expect:
  fenced: h3
  resets: none
  writers: {v1: [h3, h2]}
  invariants: {I1: ok}
