tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms:
  - {name: db, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: web, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - shell: {on: h1, run: start-small-vm.sh db fe000000-0000-4000-8000-000000000001}
  - shell: {on: h2, run: start-small-vm.sh web fe000000-0000-4000-8000-000000000002}
  - await-recovery: {vm: [db, web], is: running}
  - shell: {on: h2, run: "ln -s /qf/vm/db.qcow2 /run/alias; virsh attach-disk web /run/alias sda --subdriver qcow2 --cache none"}
  - shell: {on: h2, run: virsh domstate web, mentions: [paused], within: 3s}
  - wait: 6s
  - qf:
      say: status
      ends: 2
      mentions: ["Quorumfence has paused VM web on h2, because it has opened path /run/alias, which VM db on h1 was using"]
      lacks: [both write]
  - shell: {on: h2, run: virsh resume web}
  - shell: {on: h2, run: virsh domstate web, mentions: [paused], within: 3s}
  # Each agent still knows who came first.
  - kill-agent: [h1, h2]
  - await: {sees: {host: all, of: all}, within: 60s}
  - qf: {say: status, ends: 2, mentions: [Quorumfence has paused VM web on h2], within: 20s}
  - shell: {on: h1, run: virsh domstate db, mentions: [running]}
  - shell: {on: h2, run: virsh detach-disk web sda}
  - shell: {on: h2, run: virsh domstate web, mentions: [running], within: 5s}
  - qf: {say: status, lacks: [two-writers], within: 20s}

  - shell: {on: h1, run: virsh snapshot-create-as db top --disk-only --no-metadata}
  - shell: {on: h2, run: virsh attach-disk web /qf/vm/db.qcow2 sda --subdriver qcow2 --cache none}
  - shell: {on: h2, run: virsh domstate web, mentions: [paused], within: 3s}
  - shell: {on: h2, run: virsh detach-disk web sda}
  - shell: {on: h2, run: virsh domstate web, mentions: [running], within: 5s}

  - pause-agent: {host: h1, keep-down: true}
  - shell: {on: h2, run: virsh attach-disk web /qf/vm/db.top sda --subdriver qcow2 --cache none}
  - shell: {on: h2, run: virsh domstate web, mentions: [paused], within: 3s}
  # A stop does not ask the guest, which would have to run for that.
  - qf: {say: vm stop web}
  - shell: {on: h2, run: virsh domstate web, mentions: [shut off]}
  - shell: {on: h1, run: virsh domstate db, mentions: [running]}
expect:
  resets: none
