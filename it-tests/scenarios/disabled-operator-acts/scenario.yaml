tier: nightly
hosts: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1,h2
  - await-recovery: {vm: [v1, v2], is: running}
  - shell: {on: h2, run: qf-agent cell disable --by ann --why "storage upgrade", mentions: [DISABLED h1]}
  - power-off: h1
  - qf: {say: status, ends: 2, mentions: [ann (storage upgrade) has disabled, qf host confirm-dead h1], within: 30s}
  - await-recovery: {vm: v1, is: blocked, mentions: [cell-disabled]}
  - qf: {say: vm start v1, ends: 3, mentions: [qf host confirm-dead h1]}
  - qf: {say: host confirm-dead h1 --why unplugged --confirm h1}
  - qf: {say: status, ends: 2, mentions: [qf vm start v1], within: 10s}
  - qf: {say: vm start v1, mentions: [h2]}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - await-recovery: {vm: v2, is: blocked, mentions: [cell-disabled]}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - shell: {on: h1, run: virsh start v1, ends: 1}
  - qf: vm start v2 h3
  - await: {writing: {vm: v2, on: h3}, within: 30s}
expect:
  writers: {v1: [h1, h2], v2: [h1, h3]}
  invariants: {I1: ok, I2: ok}
