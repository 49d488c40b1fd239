tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: db, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: app, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: old, uuid: fe000000-0000-4000-8000-000000000003}
steps:
  - shell:
      on: h1
      run: |
        cd /qf/vm
        number=0
        for vm in db app old; do
          number=$((number + 1))
          qemu-img create -q -f qcow2 $vm.qcow2 4M
          virsh -q define <(small-vm.sh $vm fe000000-0000-4000-8000-00000000000$number /qf/vm/$vm.qcow2)
        done
        qemu-img create -q -f qcow2 -F qcow2 -b /qf/vm/old.qcow2 old.snap
        qemu-io -c 'write 0 4k' old.snap
  - qf: {say: vms, mentions: [h1 db, h1 app, h1 old], within: 20s}
  - qf: vm policy db --ready 15s
  - qf: vm policy app --after db
  - qf: {say: vm start app dbb db, ends: 64, mentions: [dbb, Nothing was changed]}
  - qf: {say: vm start app old db --wait 10s, ends: 3, mentions: [VM db runs, for db, qf vm edit old, ruins]}
  - await-recovery: {vm: [db, app], is: running, within: 40s}
  - qf: {say: vm migrate app db h2, mentions: [2 of 2 VMs done]}
  - await-recovery: {vm: [db, app], is: running, on: h2}
  - qf: {say: vm stop app db, mentions: [2 of 2 VMs done]}
  - shell: {on: h2, run: "EDITOR='sed -i s/old.qcow2/old.snap/' qf-agent vm edit old", mentions: [stays off]}
  - qf: {say: vm start old db, mentions: [2 of 2 VMs done]}
expect:
  resets: none
