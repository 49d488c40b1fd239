tier: nightly
hosts: 3
storages: [{id: s1, kind: etcd}]
profile: normal
vms: [{name: v1, on: h1}, {name: v2, on: h3}]
steps:
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: 60s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  # The budget, and five seconds for the election.
  within: {seconds: 35, of: power-off}
  fenced: h1
  self-fenced: none
  writing: {v1: h2, v2: h3}
  invariants: {I1: ok, I2: ok, I4: ok, I7: ok, I8: ok}
