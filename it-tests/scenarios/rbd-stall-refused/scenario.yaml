tier: nightly
hosts: 2
profile: normal
vm-disks: rbd
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - await: {watched: v1}
  - stall-qemu: {vm: v1, on: h1}
  - await: {not-watched: v1, within: 60s}
  - ask: {vm: v1, lastHost: h1, destination: h2, expect: REFUSE}
    as: stalled
  - virsh: {on: h2, vm: v1, say: "create {xml}", refused: h1}
  - continue-qemu: {vm: v1, on: h1}
  - await: {writing: {vm: v1, on: h1}}
  - stop-vm: {vm: v1, on: h1}
  - wait: 5s
  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: 60s}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
expect:
  decision: ALLOW
  fenced: none
  self-fenced: none
  writers: {v1: [h1, h2]}
  order: [answered stalled REFUSE, h1 resumed writing v1, h1 has no process of v1, h2 started writing v1]
  invariants: {I1: ok, I2: ok, I5: ok}
