tier: nightly
storages: 3
profile: normal
recovery: restart
watchdog-action: "off"
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1,h2
  - qf: vm policy v2 --hosts h1,h3
  - await: {armed: h1, within: 60s}
  - hang-libvirtd: h1
  - await: {alert: {host: h1, code: vm-list-incomplete}, within: 60s}
  - shell: {on: h1, run: 'kill -KILL "$(cat /run/libvirt/qemu/v1.pid)"'}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - hold: {writing: {vm: v2, on: h1}, for: 3s}
  - qf: {say: status, ends: 1, within: 10s, mentions: [qf host fence h1]}
  - qf: {say: host fence h1 --why test --confirm h1, mentions: "FENCED: host"}
  - await: {writing: {vm: v2, on: h3}, within: 45s}
expect:
  fenced: h1
  writers: {v1: [h1, h2], v2: [h1, h3]}
  invariants: {I1: ok, I2: ok}
