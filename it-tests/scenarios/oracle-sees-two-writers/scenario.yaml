tier: extended
hosts: 2
storages: 1
agents: false
vms:
  - {name: v1, on: h1}
steps:
  - start-vm: {vm: v1, on: h2}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
expect:
  writers: {v1: [h1, h2]}
  invariants: {I1: violated}
