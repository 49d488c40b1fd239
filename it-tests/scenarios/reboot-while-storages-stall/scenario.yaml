tier: nightly
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await-recovery: {vm: [v1, v2], is: running}
  - hang: {host: all, storage: all}
  - power-cycle: h1
  # The boot has ended h1's fault.
  - hang: {host: h1, storage: all}
  - await-recovery: {vm: v1, is: waiting, mentions: [host-booting], within: 60s}
  - qf: {say: explain vm v1, mentions: [qf doctor]}
  # To wait for one storage after the other would take 60 s.
  - shell:
      on: h1
      run: timeout 55 qf-agent doctor
      ends: 2
      mentions: [holds no lease, "s1: no answer", "s3: no answer"]
  - mend: {host: all, storage: all}
  - await-recovery: {vm: v1, is: running, within: 90s}
  - await: {writing: {vm: v2, on: h2}}
expect:
  resets: none
  invariants: {I1: ok}
