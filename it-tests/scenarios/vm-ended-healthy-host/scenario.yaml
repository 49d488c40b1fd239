tier: nightly
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - stop-vm: {vm: v1, on: h1}
  - await: {no-process: {vm: v1, on: h1}, within: 5s}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 10s, until: ALLOW, for: 15s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: host-says
  within: {seconds: 5, of: stop-vm}
  fenced: none
  resets: none
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok, I7: ok, I8: ok}
