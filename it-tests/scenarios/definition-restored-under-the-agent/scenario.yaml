tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: db, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - shell: {on: h1, run: "start-small-vm.sh db fe000000-0000-4000-8000-000000000001; cp /etc/libvirt/qemu/db.xml /qf/vm/yesterday.xml"}
  - await-recovery: {vm: db, is: running, on: h1}
  - shell: {on: h1, run: "virsh -q snapshot-create-as db s1 --disk-only"}
  - write-disk: {vm: db, on: h1}
  - shell: {on: h1, run: "sleep 3; virsh -q destroy db; sleep 3"}
  - shell: {on: h2, run: qf-agent vm dumpxml db, mentions: [db.s1], within: 10s}
  # systemctl reload libvirtd
  - shell: {on: h1, run: "cp /qf/vm/yesterday.xml /etc/libvirt/qemu/db.xml; kill -HUP $(cat /run/libvirtd.pid)"}
  - wait: 8s
  - shell: {on: h1, run: virsh -q start db, ends: 1, mentions: [which the VM has left]}
  - shell: {on: h2, run: virsh -q create /qf/vm/yesterday.xml, ends: 1, mentions: [which the VM has left, --force]}
  - qf: {say: vm start db, ends: 3, mentions: [qf vm define db --force]}
  - shell: {on: h2, run: qf-agent vm dumpxml db, mentions: [db.s1, which the VM has left]}
  - shell: {on: h1, run: "qf-agent vm define db --force; virsh -q start db"}
  - {check-disk: {vm: db, on: h1}, as: has-its-data}
  # An operator may go back.
  - shell: {on: h1, run: "sleep 3; virsh -q destroy db; sleep 3; virsh -q define /qf/vm/yesterday.xml"}
  - shell: {on: h1, run: virsh -q start db, ends: 1, mentions: [which the VM has left]}
  - shell: {on: h1, run: "qf-agent vm define db /qf/vm/yesterday.xml --force; virsh -q start db; virsh domblklist db", mentions: [db.qcow2]}
expect:
  resets: none
