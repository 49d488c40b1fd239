tier: nightly
hosts: 3
storages: [{id: s1, kind: rados}, {id: s2, kind: etcd}, {id: s3}]
profile: normal
vms: [{name: v1, on: h3}]
steps:
  - hang: {host: all, storage: s3}
  - power-off: h3
  - ask: {vm: v1, lastHost: h3, destination: h2, until: ALLOW, for: 60s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  # The budget, and 60 requests of 50 ms.
  within: {seconds: 33, of: power-off}
  fenced: h3
  self-fenced: none
  invariants: {I1: ok, I2: ok, I4: ok, I7: ok, I8: ok}
