tier: nightly
hosts: 2
storages: 1
profile: normal
recovery: restart
watchdog-action: "off"
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - await-recovery: {vm: v1, is: running, on: h1}
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
  - kill-agent: {host: h1, keep-down: true}
  - await-recovery: {vm: v1, is: unknown, on: h1}
  - shell: {on: h1, run: 'kill -KILL "$(cat /run/libvirt/qemu/v1.pid)"'}
  - await: {writing: {vm: v1, on: h2}, within: 120s}
  - qf: {say: explain host h1, mentions: [h1 lost its agent and its VMs]}
  - start-agent: h1
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - await: {sees: {host: all, of: all}, within: 60s}
  - hold: {writing: {vm: v1, on: h2}, for: 10s}
  - kill-agent: {host: h2, keep-down: true}
  - hold: {writing: {vm: v1, on: h2}, for: 45s}
  - qf: {say: host fence h2 --why test --confirm h2, mentions: "FENCED: host"}
  - await: {writing: {vm: v1, on: h1}, within: 90s}
  - qf: {say: explain host h2, mentions: [h2 was reset on the order of]}
expect:
  writing: {v1: h1}
  invariants: {I1: ok}
