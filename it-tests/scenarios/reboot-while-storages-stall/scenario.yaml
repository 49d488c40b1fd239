tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await-recovery: {vm: [v1, v2], is: running}
  - hang: {host: all, storage: all}
  - power-cycle: h1
  - await-recovery: {vm: v1, is: waiting, mentions: [host-booting], within: 60s}
  - qf: {say: explain vm v1, mentions: [qf doctor]}
  - shell: {on: h1, run: qf-agent doctor || true, mentions: [holds no lease, did not answer], within: 60s}
  - mend: {host: all, storage: all}
  - await-recovery: {vm: v1, is: running, within: 90s}
  - await: {writing: {vm: v2, on: h2}}
expect:
  resets: none
  invariants: {I1: ok}
