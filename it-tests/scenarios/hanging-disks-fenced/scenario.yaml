tier: nightly
storages: 3
profile: normal
recovery: restart
watchdog-action: "off"
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 10s, hangingDisks: alert}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - qf: vm policy v1 --hosts h1,h3
  - await: {armed: h1, within: 60s}
  - hang: {host: h1, storage: all}
  - hang: {host: h1, storage: vm}
  - await: {alert: {host: h1, code: vm-disk-hangs}, within: 35s}
  - qf: {say: status, ends: 2, within: 10s, mentions: [qf host fence h1]}
  - qf: {say: host fence h2 --why test --confirm h2, ends: 3, mentions: [neither its disks nor its libvirt hang]}
  - hold: {process: {vm: v1, on: h1}, for: 20s}
  - qf: {say: host fence h1 --why test --confirm h1, mentions: "FENCED: host"}
  - await: {writing: {vm: v1, on: h3}, within: 45s}
  - qf: {say: explain host h1, mentions: [h1 was reset on the order of, (test), Repair the fault], lacks: [Boot h1]}
  - qf: {say: explain vm v1, mentions: [its host was reset on the order of], lacks: [its host failed, h1 failed, h1 has failed], within: 10s}
expect:
  fenced: h1
  writers: {v1: [h1, h3], v2: [h2]}
  writing: {v1: h3, v2: h2}
  invariants: {I1: ok, I2: ok}
