tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: app, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  # As on a root-squashed export, libvirt leaves the owner of an image alone.
  - shell:
      on: h2
      run: |
        cp /etc/libvirt/qemu.conf /etc/libvirt/qemu.conf.before
        sed -i -E '/^(user|group|dynamic_ownership) *=/d' /etc/libvirt/qemu.conf
        printf 'user = "libvirt-qemu"\ngroup = "libvirt-qemu"\ndynamic_ownership = 0\n' >>/etc/libvirt/qemu.conf
  - kill-libvirtd: h2
  - start-libvirtd: h2
  # The control: h2 starts a VM whose image is open to all, and refuses it when it is not.
  - shell:
      on: h2
      within: 40s
      run: |
        rm -f /qf/vm/probe.qcow2; qemu-img create -q -f qcow2 /qf/vm/probe.qcow2 4M; chmod 666 /qf/vm/probe.qcow2
        small-vm.sh probe fe000000-0000-4000-8000-000000000009 /qf/vm/probe.qcow2 >/run/probe.xml
        virsh -q create /run/probe.xml; virsh -q destroy probe
  - shell: {on: h2, run: "chmod 600 /qf/vm/probe.qcow2; sleep 2; virsh create /run/probe.xml", ends: 1, mentions: [Permission denied], within: 20s}
  - shell: {on: h1, run: "umask 077; start-small-vm.sh app fe000000-0000-4000-8000-000000000001; ls -ln /qf/vm/app.qcow2", mentions: [-rw-------]}
  - await-recovery: {vm: app, is: running, on: h1}
  - qf: {say: plan --lose h1, ends: 1, mentions: [h2 runs qemu as, may not write /qf/vm/app.qcow2], within: 30s}
  - shell: {on: h2, run: cp /etc/libvirt/qemu.conf.before /etc/libvirt/qemu.conf}
  - kill-libvirtd: h2
  - start-libvirtd: h2
  - qf: {say: plan --lose h1, within: 60s}
  - power-off: h1
  - await-recovery: {vm: app, is: running, on: h2, within: 70s}
expect: {self-fenced: none}
