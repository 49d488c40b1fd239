tier: nightly
hosts: 3
profile: fast
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true}
settings: {hook: {mode: enforce}}
vms:
  - {name: dns1, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: dns2, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - start-bare-vm: {vm: dns1, on: h1}
  - start-bare-vm: {vm: dns2, on: h1}
  - await-recovery: {vm: [dns1, dns2], is: running}
  - qf: vm policy dns1 --apart twins
  - qf: vm policy dns2 --apart twins
  - wait: 8s
  - {qf: status, may-fail: true}
  - {qf: recovery, may-fail: true}
  - await-recovery: {vm: [dns1, dns2], mentions: [apart group], within: 4s}
expect:
  resets: none
