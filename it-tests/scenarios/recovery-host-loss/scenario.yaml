tier: nightly
recovery: restart
coordinators: 2
vms:
  - {name: v1, on: h1}
  - {name: a, on: h1, idle: 4}
steps:
  - vm-metadata: {vm: a1, on: h1, policy: "apart='db'"}
  - vm-metadata: {vm: a2, on: h1, policy: "apart='db' priority='-1'"}
  - qf: {say: "vm policy v1 --hosts h2 --apart db --priority 9", mentions: ["priority 9"]}
  - stop-vm: {vm: a3, on: h1}
  - await-recovery: {vm: a1, mentions: [db]}
  - await-recovery: {vm: a2, mentions: [db]}
  - qf: {say: "plan --lose h1", ends: 1, mentions: ["v1 128 h2", "a1 16 h3", "h3 has a1 of keep-apart group db", "3 would restart, 1 would not fit"], within: 5s}
  - together:
      - power-off: h1
      - stop-coordinator: 1
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - await-recovery: {vm: a1, is: running, on: h3}
  - await-recovery: {vm: a4, is: running, on: h3}
  - await: {alert: {host: h2, code: recovery-blocked}, within: 20s}
  - stop-vm: {vm: a4, on: h3}
  - wait: 3s
  - stop-coordinator: 2
  - power-off: [h2, h3]
  - power-on: all
  - start-coordinator: 1
  - start-coordinator: 2
  - await: {process: {vm: a2, on: h1}, within: 90s}
  - await: {process: {vm: a1, on: h3}, within: 30s}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - together:
      - hold: {no-process: {vm: a3, on: h1}, for: 3s}
      - hold: {no-process: {vm: a4, on: h1}, for: 3s}
      - hold: {no-process: {vm: a4, on: h3}, for: 3s}
expect:
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok}
