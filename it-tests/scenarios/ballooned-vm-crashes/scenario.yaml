tier: nightly
hosts: 2
profile: fast
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true, memoryCommitPercent: 300}
settings: {hook: {mode: enforce}}
vms:
  - {name: a, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: db, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: b, uuid: fe000000-0000-4000-8000-000000000003}
steps:
  - limit-memory: {host: all, mib: 1536}
  - start-bare-vm: {vm: a, on: h1, mib: 384}
  - start-bare-vm: {vm: db, on: h1, mib: 1024, balloon-mib: 256}
  - start-bare-vm: {vm: b, on: h2, mib: 384}
  - await-recovery: {vm: [a, db, b], is: running}
  - wait: 2s
  - stop-vm: {vm: db, on: h1, how: kill}
  - wait: 3s
  - await-recovery: {vm: db, is: running, within: 12s}
expect:
  resets: none
