tier: nightly
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - power-cycle: {host: h1, off-for: 500ms}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s, until: ALLOW, for: 30s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - await: {phase: {host: h1, is: JOINED}}
expect:
  decision: ALLOW
  reason: [reborn, host-says, time]
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok, I5: ok, I8: ok}
