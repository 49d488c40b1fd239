tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: app, xml: app.xml}
steps:
  - virsh: {on: h2, vm: app, say: "define {here}/app.xml"}
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 4M
        virsh -q define {here}/app.xml
        virsh -q start app
        virsh destroy app
        virsh domrename app shop
        virsh snapshot-create-as shop before
        virt-xml shop --edit type=usb --controller model=qemu-xhci
        virsh start shop
        truncate -s 1M /var/lib/libvirt/seed.iso
        virsh attach-disk shop /var/lib/libvirt/seed.iso sda --type cdrom --targetbus usb --mode readonly --live
        rm /var/lib/libvirt/seed.iso
        virsh suspend shop
  - fill: {host: all, storage: journal}
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - wait: 4s
  - qf: {say: host drain h1 --wait 40s, mentions: [DRAINED], lacks: [shut-off]}
  - virsh: {on: h2, vm: app, say: list --all, mentions: [shop], lacks: [app]}
  - virsh: {on: h2, vm: app, say: snapshot-list shop, mentions: [before], within: 10s}
  - shell: {on: h1, run: "grep -r '<name>app<' /var/lib/libvirt/quorumfence-backup"}
  - qf: host resume h1
  - qf: host drain h2 --wait 1s
    may-fail: true
  - await-recovery: {vm: app, is: blocked, mentions: [virsh resume]}
  - shell: {on: h2, run: "virsh resume shop; virsh suspend shop"}
  - qf: {say: host drain h2 --wait 40s, mentions: [DRAINED], within: 45s}
expect:
  resets: none
