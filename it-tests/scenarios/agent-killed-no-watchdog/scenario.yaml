tier: nightly
hosts: 3
storages: 3
host-settings:
  h1:
    watchdog: {kind: none}
    selfFence: {standIn: "off"}
vms:
  - {name: v1, on: h1}
steps:
  - stop-sshd: h1
  - kill-agent: {host: h1, keep-down: true}
  - wait: 20s
  - ask:
      vm: v1
      lastHost: h1
      destination: h2
      wait: 3s
      expect: {decision: REFUSE, reason: no-time-proof, mentions: watchdog}
    as: blind
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
  - start-sshd: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 10s, until: ALLOW, for: 40s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: sibling-ssh
  rung: sibling-ssh
  resets: none
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok, I8: ok}
