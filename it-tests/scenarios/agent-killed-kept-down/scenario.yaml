tier: nightly
hosts: 3
storages: 3
watchdog-action: "off"
settings: {selfFence: {standIn: "off"}}
vms:
  - {name: v1, on: h1}
steps:
  - stop-sshd: h1
  - kill-agent: {host: h1, keep-down: true}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s, until: ALLOW, for: 60s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  within: {seconds: 25, of: kill-agent}
  rung: time
  resets: h1
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  order:
    - h1's watchdog fired
    - h1 has no process of v1
    - answered ask ALLOW
    - h2 started writing v1
  invariants: {I1: ok, I2: ok, I8: ok}
