tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: db, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - shell: {on: h1, run: start-small-vm.sh db fe000000-0000-4000-8000-000000000001}
  - await-recovery: {vm: db, is: running, on: h1}
  - shell: {on: h1, run: virsh -q snapshot-create-as db s1 --disk-only --no-metadata}
  - write-disk: {vm: db, on: h1}
  - shell: {on: h2, run: qf-agent vm dumpxml db, mentions: [db.s1], within: 10s}
  - shell: {on: h1, run: "virsh dumpxml --inactive db >/qf/vm/backup.xml; virsh -q blockcommit db vda --active --pivot; sleep 1"}
  - write-disk: {vm: db, on: h1}
  - shell: {on: h1, run: "sleep 3; virsh -q destroy db; sleep 3; virsh -q define /qf/vm/backup.xml"}
  - shell: {on: h1, run: virsh -q start db, ends: 1, mentions: [which the VM has left]}
  - shell: {on: h2, run: virsh -q create /qf/vm/backup.xml, ends: 1, mentions: [which the VM has left]}
  - wait: 3s
  - qf: {say: vm start db, ends: 3, mentions: [qf vm define db --force]}
  - shell: {on: h1, run: "qf-agent vm define db --force; virsh -q start db; virsh domblklist db", mentions: [db.qcow2]}
  - {check-disk: {vm: db, on: h1}, as: has-its-data}
  # The next backup finds the VM stopped, and uses the overlay's name again.
  - shell: {on: h1, run: "sleep 3; virsh -q destroy db; sleep 3; rm /qf/vm/db.s1"}
  - shell: {on: h1, run: "virsh -q snapshot-create-as db s1 --disk-only --no-metadata; sleep 3"}
  - shell: {on: h1, run: "virsh -q start db; virsh domblklist db", mentions: [db.s1]}
  - {check-disk: {vm: db, on: h1}, as: keeps-its-data}
expect:
  resets: none
