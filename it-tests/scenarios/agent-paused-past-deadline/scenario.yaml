tier: nightly
hosts: 3
storages: 3
settings: {selfFence: {standIn: "off"}}
vms:
  - {name: v1, on: h1}
steps:
  - await: {armed: h1, within: 20s}
  - stop-sshd: h1
  - pause-agent: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 30s, until: ALLOW, for: 60s}
    background: true
  - await: {reset: h1, within: 15s}
  - await: {writing: {vm: v1, on: h2}, within: 40s}
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - hold: {no-process: {vm: v1, on: h1}, for: 3s}
expect:
  decision: ALLOW
  reason: [time, reborn]
  fenced: h1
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
