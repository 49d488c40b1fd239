tier: extended
hosts: 2
storages: 1
vms:
  - {name: v1, on: h1}
steps:
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  within: {seconds: 15, of: power-off}
  fenced: h1
  rung: time
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok, I7: ok, I8: ok}
