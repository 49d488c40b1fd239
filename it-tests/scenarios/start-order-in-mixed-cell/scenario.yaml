tier: nightly
recovery: restart
profile: normal
version: 6c12e481
vms:
  - {name: db, on: h3, idle: 1}
  - {name: app, on: h1, idle: 1}
steps:
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - stop-coordinator: 1
  - start-coordinator: 1
  - await-recovery: {vm: [db1, app1], is: running}
  - qf: {say: vm policy app1 --after db1, within: 20s}
  - qf: vm policy db1 --ready 10m
  - wait: 2s
  - stop-coordinator: 1
  - start-coordinator: 1
  - qf: {say: vm policy app1, mentions: [db1], within: 30s}
  - stop-vm: {vm: app1, how: kill}
  - await-recovery: {vm: app1, is: waiting, mentions: [start-order]}
  - qf: vm policy db1 --ready 1s
  - await-recovery: {vm: app1, is: running}
expect:
  fenced: none
