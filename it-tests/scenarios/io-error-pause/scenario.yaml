tier: nightly
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 6s}
vms: [{name: v1, on: h1}, {name: v2, on: h2}, {name: v3, on: h1}]
steps:
  - virsh: {on: h1, vm: v3, say: suspend v3}
  - fill: {host: h1, storage: vm}
  - await: {alert: {host: h1, code: vm-disk-full}, within: 10s}
  - hold: {process: {vm: v1, on: h1}, for: 14s}
  - fill: {host: [h2, h3], storage: vm}
  - await: {alert: {host: h2, code: vm-disk-full}, within: 10s}
  - mend: {host: all, storage: vm}
  - await: {writing: {vm: v1, on: h1}, within: 15s}
  - await: {writing: {vm: v2, on: h2}, within: 15s}
  - virsh: {on: h1, vm: v3, say: domstate --reason v3, mentions: paused (user)}
expect:
  fenced: none
  resets: none
  writers: {v1: [h1], v2: [h2], v3: [h1]}
