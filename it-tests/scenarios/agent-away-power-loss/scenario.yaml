tier: nightly
hosts: 5
storages: 3
recovery: restart
watchdog-action: "off"
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - vm-metadata: {vm: v1, on: h1, policy: "hosts='h1 h3'"}
  - vm-metadata: {vm: v2, on: h2, policy: "hosts='h2 h4'"}
  - await-recovery: {vm: v1, mentions: [h3]}
  - await-recovery: {vm: v2, mentions: [h4]}
  - wait: 3s
  - kill-agent: {host: [h1, h2], keep-down: true}
  - hold: {writing: {vm: v1, on: h1}, for: 12s}
  - power-off: h1
  - await: {process: {vm: v1, on: h3}, within: 18s}
  - hold: {writing: {vm: v2, on: h2}, for: 3s}
  - cut: h2
  - await: {writing: {vm: v2, on: h4}, within: 40s}
expect:
  resets: h2
  writers: {v1: [h1, h3], v2: [h2, h4]}
  order:
    - h2's watchdog fired
    - h4 started writing v2
  invariants: {I1: ok, I2: ok}
