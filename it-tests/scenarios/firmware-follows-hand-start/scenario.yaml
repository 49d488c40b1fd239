tier: nightly
recovery: manual
settings: {hook: {mode: enforce}}
vms: [{name: win, uuid: aa000000-0000-4000-8000-000000000031}]
steps:
  - shell: {on: all, run: virsh -q pool-create-as shared dir --target /qf/vm/pool --build}
  - shell:
      on: h1
      within: 60s
      run: |
        virsh -q vol-create-as shared win.qcow2 1M --format qcow2
        virt-install --print-xml --name win --uuid aa000000-0000-4000-8000-000000000031 --virt-type qemu --machine q35 --memory 64 \
          --osinfo generic --import --disk vol=shared/win.qcow2,bus=virtio,cache=none --cpu host-model --tpm emulator \
          --network none --graphics none >/qf/vm/win.xml
        virt-xml --edit --disk path=,type=volume,source.pool=shared,source.volume=win.qcow2 </qf/vm/win.xml >/tmp/win.xml
        cp /tmp/win.xml /qf/vm/win.xml
        virsh -q define /qf/vm/win.xml
        virsh -q start win
        vm-facts.sh record win
        virsh dumpxml --migratable win | grep -E '<cpu|<source'
      mentions: [endorsement key, "volume='win.qcow2'"]
  - await-recovery: {vm: win, is: running, on: h1}
  - wait: 3s
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 45s}
  - shell: {on: h2, run: virsh -q pool-refresh shared; virsh -q define /qf/vm/win.xml; virsh -q start win; vm-facts.sh check win}
  - await-recovery: {vm: win, is: running, on: h2}
  - qf: {say: host drain h2 --wait 60s, mentions: [DRAINED]}
  - shell: {on: h3, run: vm-facts.sh check win}
expect:
  fenced: h1
