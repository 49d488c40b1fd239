tier: nightly
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
hosts: 4
vms: [{name: v1, on: h1}, {name: a, on: h4, idle: 1}]
steps:
  - unmount: {host: h2, storage: vm}
  - hang: {host: h3, storage: vm}
  - wait: 5s
  - power-off: h1
  - await: {writing: {vm: v1, on: h4}, within: 35s}
  - await-recovery: {vm: v1, is: running, on: h4, within: 10s}
expect:
  writers: {v1: [h1, h4]}
  writing: {v1: h4}
