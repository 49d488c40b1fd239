tier: extended
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - cut: {host: h1, planes: management}
  - wait: 4s
  - ask:
      vm: v1
      lastHost: h1
      destination: h2
      wait: 5s
      expect: {decision: REFUSE, reason: [host-alive, not-suspected]}
  - hold: {writing: {vm: v1, on: h1}, for: 6s}
  - heal: {host: h1, planes: management}
  - await: {sees: {host: all, of: all}}
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 5s}
expect:
  decision: REFUSE
  reason: [host-alive, not-suspected, still-alive, vm-present]
  fenced: none
  self-fenced: none
  resets: none
  permits: 0
  writers: {v1: [h1]}
  writing: {v1: h1}
  invariants: {I1: ok, I5: ok, I8: ok}
