tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: books, uuid: fe000000-0000-4000-8000-000000000002}]
steps:
  - shell: {on: h1, run: start-small-vm.sh books fe000000-0000-4000-8000-000000000002}
  - await-recovery: {vm: books, is: running}
  - shell: {on: h1, run: "sleep 2; host-backup.sh take"}
  - shell: {on: h1, run: host-backup.sh restore, at-boot: true}
  - shell:
      on: h1
      run: |
        virsh -q blockcopy books vda /qf/vm/new-books.img --format qcow2 --transient-job --wait --pivot
        sleep 2
        virsh -q destroy books
        host-backup.sh order without-catalog
        sleep 3
  - stop-coordinator: 1
  - shut-down: h1
  - shut-down: h2
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - shell: {on: h1, run: "test ! -e /qf/vm/restore; ! virsh start books 2>&1", mentions: [has lost a part of its catalog]}
  - power-on: h2
  - await: {phase: {host: h2, is: JOINED}, within: 60s}
  - start-coordinator: 1
  - qf: {say: explain vm books, mentions: [books.qcow2, new-books.img], within: 30s}
  - shell: {on: h1, run: qf-agent vm define books /etc/libvirt/qemu/books.xml --force}
  - qf: {say: vm start books h2, mentions: [RUNNING]}
  - shell: {on: h2, run: virsh domblklist books, mentions: [books.qcow2]}
expect:
  resets: none
