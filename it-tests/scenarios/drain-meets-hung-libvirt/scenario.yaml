tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - qf: host drain h3
  - hang-libvirtd: h2
  - qf: {say: vm migrate v1 h2 --wait 2s, ends: 4}
  - hold: {writing: {vm: v1, on: h1}, for: 40s}
  - await: {no-process: {vm: v1, on: h2}, within: 1s}
  - qf: host resume h3
  - qf: {say: "host drain h1 --wait 60s", mentions: [DRAINED], within: 65s}
  - await: {process: {vm: v1, on: h3}, within: 5s}
  # A guest that migrates goes on writing under the name of the host on which it booted.
  - hold: {writing: {vm: v1, on: h1}, for: 4s}
  - continue-libvirtd: h2
  - hold: {no-process: {vm: v1, on: h2}, for: 5s}
expect:
  resets: none
  invariants: {I1: ok, I2: ok}
