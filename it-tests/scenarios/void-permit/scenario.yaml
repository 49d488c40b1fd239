tier: nightly
hosts: 3
storages: 3
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
steps:
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s, start: false}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - wait: 3s
  - virsh: {on: h2, vm: v1, say: "create {xml}", refused: "proof-void"}
  - virsh: {on: h2, vm: v1, say: "create {xml}"}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  writing: {v1: h2}
  invariants: {I1: ok, I4: ok}
