tier: nightly
hosts: 3
profile: fast
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true}
settings: {hook: {mode: enforce}}
vms:
  - {name: dns, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: db, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: a, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: b, uuid: fe000000-0000-4000-8000-000000000004}
steps:
  - limit-memory: {host: all, mib: 1536}
  - start-bare-vm: {vm: dns, on: h1, mib: 256, policy: "priority='10'"}
  - start-bare-vm: {vm: db, on: h1, mib: 640}
  - start-bare-vm: {vm: a, on: h2, mib: 256}
  - start-bare-vm: {vm: b, on: h3, mib: 640}
  - await-recovery: {vm: [dns, db, a, b], is: running}
  - wait: 2s
  - {qf: plan --lose h1, may-fail: true}
  - power-off: h1
  - await-recovery: {vm: dns, is: running, on: [h2, h3], within: 30s}
  - await-recovery: {vm: db, is: running, on: h2, within: 10s}
expect:
  resets: none
