tier: nightly
hosts: 3
storages: 3
profile: normal
recovery: restart
watchdog-action: "off"
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage, lostAfter: 30s}}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1,h3
  - qf: vm policy v2 --hosts h1,h2
  - hold: {writing: {vm: v1, on: h1}, for: 10s}
  - together:
      - cut: {host: h1, planes: storage}
      - hang: {host: h1, storage: all}
      - hang: {host: h1, storage: vm, path: /v1.raw}
  - qf: {say: status, ends: 2, mentions: [h1 will reset itself in, qf cell hold], within: 60s}
  - {await: {process: {vm: v2, on: h2}, within: 60s}, as: migrated}
  - await: {writing: {vm: v1, on: h3}, within: 130s}
  - qf: {say: explain host h1, mentions: [h1 reset itself for hanging disks, Repair the path from h1], lacks: [Boot h1]}
  # A guest that migrates goes on writing under the name of the host on which it booted.
  - hold: {writing: {vm: v2, on: h1}, for: 4s}
expect:
  fenced: h1
  writers: {v1: [h1, h3], v2: [h1]}
  writing: {v1: h3}
  order: [migrated, h1 is off]
  invariants: {I1: ok, I2: ok}
