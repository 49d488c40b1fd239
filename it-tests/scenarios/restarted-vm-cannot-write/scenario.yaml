tier: nightly
hosts: 2
profile: fast
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - await-recovery: {vm: v1, is: running, on: h1}
  - wait: 3s
  - hang: {host: h2, storage: vm, what: writes}
  - power-off: h1
  - await-recovery: {vm: v1, is: running, on: h2}
  - qf:
      say: status
      ends: 2
      within: 60s
      mentions: [1 VM moved. 1 VM cannot write., has had writes pending]
      lacks: [Storage has stalled]
  - release: {host: h2, storage: vm}
  - await: {writing: {vm: v1, on: h2}}
  - qf:
      say: explain vm v1
      within: 15s
      mentions: ["restarted on h2, because its host failed.", It cannot write. Disk vda, "It can write again, on h2."]
expect:
  fenced: h1
  invariants: {I1: ok}
