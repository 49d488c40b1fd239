tier: nightly
hosts: 2
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: false}
settings: {hook: {mode: enforce}}
vms:
  - {name: db, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: spare, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - start-bare-vm: {vm: [db, spare], on: h1}
  - await-recovery: {vm: [db, spare], is: running}
  # For this VM, qf vm define changes nothing in libvirt.
  - shell: {on: h2, run: virsh -q define <(qf-agent vm dumpxml spare), within: 10s}
  - wait: 2s
  - shell: {on: h1, run: "bash {here}/poweroff.sh managedsave"}
  - shut-down: h1
  - await-recovery: {vm: [db, spare], is: blocked, mentions: [saved], within: 15s}
  - shell: {on: h2, run: qf-agent vm define db --force; qf-agent vm define spare --force}
  - await-recovery: {vm: [db, spare], is: running, on: h2, within: 14s}
expect:
  resets: none
