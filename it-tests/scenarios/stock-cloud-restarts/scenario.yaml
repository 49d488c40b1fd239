tier: nightly
hosts: 3
storages: 3
settings: {hook: {mode: enforce, deadline: 4s}}
vms: [{name: v1, on: h1}]
steps:
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 25s}
  - wait: 2s
  - virsh: {on: h2, vm: v1, say: "create {xml}"}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect: {writers: {v1: [h1, h2]}}
