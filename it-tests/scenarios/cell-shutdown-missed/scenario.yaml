tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: db, uuid: 5f0000c1-0000-4000-8000-000000000001}
  - {name: web, uuid: 5f0000c1-0000-4000-8000-000000000002}
steps:
  - shell:
      on: h2
      run: |
        for vm in db:1 web:2; do
          qemu-img create -q -f qcow2 /qf/vm/${vm%:*}.qcow2 1M
          small-vm.sh ${vm%:*} 5f0000c1-0000-4000-8000-00000000000${vm#*:} /qf/vm/${vm%:*}.qcow2 >/tmp/vm.xml
          virsh -q define /tmp/vm.xml
          virsh -q start ${vm%:*}
        done
  - await-recovery: {vm: web, is: running}
  - wait: 4s
  - shut-down: h1
  - qf: {say: cell shutdown --yes --deadline 1s, ends: 1, mentions: [POWERING OFF, has not reached h1]}
  - power-down: h2
  - stop-coordinator: 1
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - start-coordinator: 1
  - await-recovery: {vm: db, is: waiting}
  - wait: 15s
  - qf: {say: status, ends: 2, mentions: [The cell was shut down, qf cell shutdown --cancel]}
  - shell:
      on: h1
      run: |
        test -z "$(virsh -q list --name)"
        qemu-img create -q -f qcow2 /qf/vm/new.qcow2 1M
        small-vm.sh new 5f0000c1-0000-4000-8000-000000000003 /qf/vm/new.qcow2 >/tmp/vm.xml
        ! virsh create /tmp/vm.xml 2>&1
      mentions: [cell-off]
  - qf: {say: vm start db, mentions: [runs on h1]}
  - await-recovery: {vm: web, is: waiting}
  - qf: {say: cell shutdown --cancel, mentions: [CANCELLED]}
  - await-recovery: {vm: web, is: running}
  - stop-coordinator: 1
  - power-off: h1
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - start-coordinator: 1
  - await-recovery: {vm: web, is: running}
expect:
  resets: none
