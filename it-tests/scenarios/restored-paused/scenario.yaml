tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: db, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - shell: {on: h1, run: start-small-vm.sh db fe000000-0000-4000-8000-000000000001}
  - await-recovery: {vm: db, is: running}
  - shell: {on: h1, run: virsh -q managedsave db --paused}
  - qf: {say: vms, mentions: [stopped], within: 10s}
  - shell: {on: h1, run: virsh -q start db; virsh domstate db --reason, mentions: [paused (migrating)]}
  - await-recovery: {vm: db, is: running, within: 10s}
  - qf: {say: vm stop db, mentions: [STOPPED]}
  - shell: {on: h1, run: virsh domstate db, mentions: [shut off]}
expect:
  resets: none
