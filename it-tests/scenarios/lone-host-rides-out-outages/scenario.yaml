tier: nightly
hosts: 2
recovery: restart
profile: normal
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - await-recovery: {vm: v1, is: running}
  - shut-down: h2
  - qf: {say: status, ends: 1, within: 30s, mentions: [h1 is alone. It keeps its VMs for]}
  - hang: {host: h1, storage: all}
  - hold: {process: {vm: v1, on: h1}, for: 30s}
  - kill-agent: {host: h1, keep-down: true}
  - hold: {process: {vm: v1, on: h1}, for: 150s}
  - mend: {host: h1, storage: all}
  - start-agent: h1
  - qf: {say: cell hold --for 15m --why switch, within: 40s, mentions: [ON HOLD until]}
  - qf: {say: cell hold --release}
  - power-on: h2
  - qf: {say: status, within: 90s, mentions: [A failover takes about], lacks: [alone, suspended]}
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 50s}
expect:
  resets: none
  writers: {v1: [h1, h2]}
  invariants: {I1: ok, I2: ok}
