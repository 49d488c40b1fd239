tier: extended
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - hang: {host: h1, storage: all}
  - await: {withheld: {host: h1, storage: s1}, within: 5s}
  - hold: {writing: {vm: v1, on: h1}, for: 14s}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 3s}
  - release: {host: h1, storage: all}
  - await: {sees: {host: all, of: all}}
  - hold: {writing: {vm: v1, on: h1}, for: 4s}
expect:
  decision: REFUSE
  reason: [host-alive, not-suspected, still-alive, vm-present]
  fenced: none
  self-fenced: none
  resets: none
  writers: {v1: [h1]}
  writing: {v1: h1}
  invariants: {I1: ok, I5: ok, I8: ok}
