tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: web, uuid: fe000000-0000-4000-8000-000000000001}, {name: net, uuid: fe000000-0000-4000-8000-000000000002}]
steps:
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/web.qcow2 4M
        printf '#cloud-config\nhostname: web\n' >/run/user-data
        virt-install --quiet --name web --uuid fe000000-0000-4000-8000-000000000001 --virt-type qemu --memory 64 --osinfo generic --import \
          --disk /qf/vm/web.qcow2,bus=virtio,cache=none --cloud-init user-data=/run/user-data --network none --graphics none --noautoconsole
        virsh dumpxml web | grep '<on_reboot>destroy'
        virsh dumpxml web --inactive | grep '<on_reboot>restart'
        # As after virt-install --location, which deletes the installer's kernel once qemu has read it.
        bare-xml.sh net 2 >/run/net.xml
        head -c 8192 /dev/zero >/run/installer
        virsh -q define /run/net.xml
        sed 's#</os>#<kernel>/run/installer</kernel><boot dev="network"/>&#' /run/net.xml >/run/once.xml
        virsh -q create /run/once.xml
        rm /run/installer
  - await-recovery: {vm: [web, net], is: running, on: h1}
  - wait: 5s
  - qf: {say: plan --drain h1, ends: 1, mentions: ["/run/installer, which has been deleted"], within: 40s}
  # The control: libvirt cannot migrate it.
  - qf: {say: vm migrate net h2 --wait 40s, ends: 3, mentions: [/run/installer]}
  - power-off: h1
  - await-recovery: {vm: [web, net], is: running, on: h2, within: 70s}
  - virsh: {on: h2, vm: net, say: dumpxml net, mentions: ["<boot dev='hd'/>"]}
  # The monitor writes to the reset port, as a rebooting guest would.
  - shell: {on: h2, run: "virsh qemu-monitor-command web --hmp 'o /b 0xcf9 6'"}
  - wait: 5s
  - virsh: {on: h2, vm: web, say: domstate web, mentions: [running], within: 25s}
expect: {self-fenced: none}
