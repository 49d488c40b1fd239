tier: nightly
profile: fast
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h1}]
steps:
  - dirty-memory: {vm: [v1, v2], mib: 32, mib-per-second: 100}
  - await-recovery: {vm: [v1, v2], is: running}
  - shell: {on: h1, run: virsh qemu-monitor-command v1 --hmp info memory_size_summary, mentions: ["134225920"]} # 128 MiB and 8 KiB
  - cut: {host: all, planes: storage}
  - await: {alert: {host: all, code: network-lost}, within: 90s}
  - wait: 3s
  - dirty-memory: {vm: [v1, v2], mib: 32, mib-per-second: 1}
  - limit-rate: {host: all, planes: management, mbit: 50, queue: 200ms}
  - {qf: {say: host drain h1, mentions: [DRAINED]}, as: drain}
  - await-recovery: {vm: [v1, v2], is: running}
  - wait: 3s
  - await: {writing: {vm: [v1, v2], on: h1}, within: 30s} # a guest writes under the name of the host that booted it
expect:
  resets: none
  self-fenced: none
  fenced: none
  quiet-since: drain
