tier: nightly
hosts: 2
storages: 1
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h2}]
steps:
  - hold: {writing: {vm: v1, on: h2}, for: 5s}
  - power-off: h2
  - await: {writing: {vm: v1, on: h1}, within: 45s}
  - hold: {writing: {vm: v1, on: h1}, for: 8s}
  - power-off: h1
  - power-on: h2
  - await: {agent-answers: h2, within: 30s}
  - wait: 15s
  - confirm-dead: h1
  - await: {writing: {vm: v1, on: h2}, within: 45s}
expect:
  writers: {v1: [h2, h1]}
  writing: {v1: h2}
  invariants: {I1: ok}
