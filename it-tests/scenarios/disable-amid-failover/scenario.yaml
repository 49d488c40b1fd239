tier: nightly
hosts: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await-recovery: {vm: [v1, v2], is: running}
  - cut: {host: h2, planes: management}
  - power-off: h1
  - wait: 4s
  - shell: {on: h2, run: qf-agent cell disable --by ann, ends: 1, mentions: [DISABLED h2, DISABLED h3, "NOT YET h1"]}
  - heal: {host: h2}
  - qf:
      say: status
      ends: 2
      mentions: [ann has disabled Quorumfence, 1 VM will not be restarted, No host fences it]
      lacks: [no-time-proof, in about]
      within: 20s
  - qf: {say: vm migrate v2, ends: 3, mentions: [qf cell enable]}
  - cut: h2
  - hang: {host: h2, storage: all}
  - hold: {writing: {vm: v2, on: h2}, for: 20s}
  - heal: {host: h2}
  - release: {host: h2, storage: all}
  - power-on: h1
  - await: {alert: {host: h1, code: cell-disabled}, within: 60s}
  - await-recovery: {vm: v1, is: blocked, mentions: [cell-disabled]}
  - shell: {on: h3, run: qf-agent cell enable --json, mentions: ['"done" : true'], lacks: ['"done" : false']}
  - await-recovery: {vm: v1, is: running}
expect:
  resets: none
  invariants: {I1: ok, I2: ok}
