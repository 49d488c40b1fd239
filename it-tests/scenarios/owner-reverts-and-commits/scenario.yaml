tier: nightly
hosts: 2
storages: 1
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: reverted, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: reverted-off, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: committed, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: committed-off, uuid: fe000000-0000-4000-8000-000000000004}
  - {name: deleted-off, uuid: fe000000-0000-4000-8000-000000000005}
  - {name: committed-away, uuid: fe000000-0000-4000-8000-000000000006}
steps:
  - shell:
      on: h1
      run: |
        number=0
        for vm in reverted reverted-off committed committed-off deleted-off committed-away; do
          start-small-vm.sh $vm fe000000-0000-4000-8000-00000000000$((++number))
        done
        virsh -q snapshot-create-as reverted inner
        virsh -q destroy reverted-off
        virsh -q snapshot-create-as reverted-off inner
        virsh -q start reverted-off
        sleep 3
        for vm in $(virsh list --name); do
          virsh -q snapshot-create-as $vm outer --disk-only
          disk-data.sh write $vm
        done
        sleep 3
        for vm in reverted-off committed-off deleted-off; do virsh -q destroy $vm; done
        sleep 3
  - shell: {on: h1, run: "virsh snapshot-revert reverted inner; virsh domblklist reverted", mentions: [reverted.qcow2]}
  - shell: {on: h1, run: "virsh snapshot-revert reverted-off inner; virsh start reverted-off"}
  - shell: {on: h1, run: "virsh blockcommit committed vda --active --wait --pivot; virsh destroy committed; virsh start committed"}
  - shell: {on: h1, run: "virsh snapshot-delete deleted-off outer; virsh start deleted-off"}
  - shell:
      on: h1
      run: |
        qemu-img commit /qf/vm/committed-off.outer
        virsh define <(small-vm.sh committed-off fe000000-0000-4000-8000-000000000004 /qf/vm/committed-off.qcow2)
  - qf: vm start committed-off h2
  - kill-agent: {host: h1, keep-down: true}
  - shell: {on: h1, run: "virsh blockcommit committed-away vda --active --wait --pivot; virsh destroy committed-away"}
  - start-agent: h1
  - shell: {on: h1, run: virsh start committed-away, within: 30s}
  - await-recovery: {vm: [reverted, reverted-off, committed, committed-off, deleted-off, committed-away], is: running}
  - check-disk: {vm: committed, on: h1}
  - check-disk: {vm: deleted-off, on: h1}
  - check-disk: {vm: committed-off, on: h2}
  - check-disk: {vm: committed-away, on: h1}
expect:
  resets: none
