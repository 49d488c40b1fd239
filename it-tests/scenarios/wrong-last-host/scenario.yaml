tier: nightly
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - ask: {vm: v1, lastHost: h3, destination: h2, wait: 3s}
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
expect:
  decision: REFUSE
  reason: vm-seen-elsewhere
  mentions: h1
  fenced: none
  resets: none
  permits: 0
  writers: {v1: [h1]}
  writing: {v1: h1}
  invariants: {I1: ok, I8: ok}
