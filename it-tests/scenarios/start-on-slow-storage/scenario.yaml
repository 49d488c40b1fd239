tier: nightly
hosts: 3
storages: 3
profile: normal
settings: {hook: {mode: enforce}}
vms: [{name: v1}]
steps:
  - slow: {host: all, storage: all, by: 250ms}
  - wait: 4s
  - virsh: {on: h1, vm: v1, say: "create {xml}"}
  - await: {writing: {vm: v1, on: h1}, within: 30s}
expect: {fenced: none}
