#!/usr/bin/env bash
# Inside a box: an emulated machine that runs the host's libvirtd and VMs in its place, on port 16509. It has a kernel
# with an NFS client, which the lab's own kernel may lack. It dies with the box's power.
set -euo pipefail
# Under another name, or the agent would take the machine for a VM.
cp /usr/bin/qemu-system-x86_64 /usr/bin/qf-machine
exec /usr/bin/qf-machine -machine pc,accel=tcg -cpu qemu64 -m 768 -nodefaults -display none -no-reboot \
    -serial file:/var/log/qf/machine-console.log \
    -virtfs local,path=/,mount_tag=root,security_model=none,readonly=on,multidevs=remap \
    -nic user,model=virtio-net-pci,hostfwd=tcp::16509-:16509 \
    -kernel /qf-guest/nfs-vmlinux -initrd /qf-guest/nfs-initrd \
    -append "console=ttyS0 quiet panic=1 nokaslr tsc=reliable no_timer_check mitigations=off QF_HOST=$(hostname)"
