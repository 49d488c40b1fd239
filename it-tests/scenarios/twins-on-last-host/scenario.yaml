tier: nightly
hosts: 2
profile: fast
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true}
settings: {hook: {mode: enforce}}
vms:
  - {name: dns1, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: dns2, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - start-bare-vm: {vm: dns1, on: h1, policy: "spread='twins'"}
  - start-bare-vm: {vm: dns2, on: h2, policy: "spread='twins'"}
  - await-recovery: {vm: [dns1, dns2], is: running}
  - wait: 3s
  - {qf: plan --lose h1, may-fail: true}
  - power-off: h1
  - await-recovery: {vm: dns1, is: running, on: h2, within: 25s}
expect:
  resets: none
