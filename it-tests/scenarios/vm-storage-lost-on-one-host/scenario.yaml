tier: nightly
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - hang: {host: h2, storage: vm}
  - fail: {host: h1, storage: vm, error: EIO}
  - await: {alert: {host: h1, code: vm-disk-failed}, within: 5s}
  - qf: {say: status, ends: 2, mentions: [v1, vda], within: 5s}
  - await: {alert: {host: h2, code: vm-disk-hangs}, within: 25s}
  - release: {host: h2, storage: vm}
  - mend: {host: h1, storage: vm}
  - await: {writing: {vm: v1, on: h1}, within: 10s}
  - await: {writing: {vm: v2, on: h2}, within: 10s}
  - qf: {say: status, within: 25s}
expect:
  resets: none
  writers: {v1: [h1], v2: [h2]}
  invariants: {I1: ok}
