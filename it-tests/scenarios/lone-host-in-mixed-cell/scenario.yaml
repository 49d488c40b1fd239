tier: nightly
version: "9a985148"
hosts: 2
recovery: restart
profile: normal
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - await-recovery: {vm: v1, is: running}
  - upgrade-agent: {host: h1}
  - qf: {say: status, within: 60s}
  - qf: {say: host drain h1, mentions: [DRAINED]}
  - qf: host resume h1
  - qf: {say: host drain h2, mentions: [DRAINED]}
  - qf: host resume h2
  - shut-down: h2
  - wait: 5s
  - hang: {host: h1, storage: all}
  - hold: {process: {vm: v1, on: h1}, for: 25s}
  - mend: {host: h1, storage: all}
  - power-on: h2
  - qf: {say: status, within: 90s, lacks: [suspended]}
  - wait: 5s
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 70s}
expect:
  resets: none
  invariants: {I1: ok, I2: ok}
