tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: auto, uuid: aa000000-0000-4000-8000-000000000030}]
steps:
  - shell:
      on: all
      at-boot: true
      run: mkdir -p /qf/vm/swtpm /var/lib/libvirt/swtpm; mount --bind /qf/vm/swtpm /var/lib/libvirt/swtpm
  - shell:
      on: h1
      within: 60s
      run: |
        qemu-img create -q -f qcow2 /qf/vm/auto.qcow2 1M
        truncate -s 1M /var/lib/libvirt/images/tools.iso
        virt-install --quiet --name auto --uuid aa000000-0000-4000-8000-000000000030 --virt-type qemu --machine q35 --memory 128 \
          --osinfo generic --import --disk /qf/vm/auto.qcow2,bus=virtio,cache=none --disk /var/lib/libvirt/images/tools.iso,device=cdrom \
          --boot firmware=efi --tpm emulator --network none --graphics none --noautoconsole
        virsh -q suspend auto
        rm /var/lib/libvirt/images/tools.iso
        virsh -q checkpoint-create-as auto monday
        vm-facts.sh record auto
      mentions: [endorsement key]
  - await-recovery: {vm: auto, is: running, on: h1}
  - qf: vm policy auto --hosts h1,h2
  - qf: {say: host drain h1 --wait 60s, mentions: [DRAINED]}
  - virsh: {on: h2, vm: auto, say: checkpoint-list auto, mentions: [monday], within: 10s}
  - virsh: {on: h1, vm: auto, say: list --all, lacks: [auto], within: 10s}
  - shell: {on: h2, run: vm-facts.sh check auto}
  - qf: vm policy auto --reset
  - wait: 3s
  - power-off: h2
  - await-recovery: {vm: auto, is: running, on: h3, within: 60s}
  - virsh: {on: h3, vm: auto, say: checkpoint-list auto, mentions: [monday], within: 10s}
  - power-on: h2
  - virsh: {on: h2, vm: auto, say: list --all, lacks: [auto], within: 45s}
  - shell: {on: h3, run: vm-facts.sh check auto}
  - shell: {on: h2, run: "ls /var/lib/libvirt/qemu/nvram", mentions: [auto_VARS.fd]}
expect:
  fenced: h2
