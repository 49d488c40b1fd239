<domain type='qemu'>
  <name>rich</name>
  <uuid>fe000000-0000-4000-8000-000000000002</uuid>
  <maxMemory slots='2' unit='MiB'>2048</maxMemory>
  <memory unit='MiB'>64</memory>
  <memoryBacking><source type='memfd'/><access mode='shared'/></memoryBacking>
  <vcpu current='1' cpuset='0'>2</vcpu>
  <iothreads>1</iothreads>
  <sysinfo type='smbios'><system><entry name='product'>rich</entry></system></sysinfo>
  <os firmware='efi'>
    <type arch='x86_64' machine='q35'>hvm</type>
    <firmware><feature enabled='no' name='secure-boot'/></firmware>
    <smbios mode='sysinfo'/>
  </os>
  <features><acpi/></features>
  <cpu><numa><cell id='0' cpus='0-1' memory='64' unit='MiB' memAccess='shared'/></numa></cpu>
  <devices>
    <disk type='file'>
      <driver type='qcow2' iothread='1'/><source file='/qf/vm/rich.qcow2'/><target dev='vda'/><boot order='2'/>
    </disk>
    <disk type='file' device='cdrom'><target dev='sda' bus='sata'/></disk>
    <interface type='ethernet'><model type='virtio'/><boot order='1'/></interface>
    <serial type='pty'><log file='/var/log/libvirt/qemu/rich-console.log'/></serial>
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
    <channel type='spicevmc'><target type='virtio' name='com.redhat.spice.0'/></channel>
    <graphics type='spice' autoport='yes' passwd='hunter2'/>
    <video><model type='virtio'/></video>
    <sound model='ich9'/>
    <input type='tablet' bus='usb'/>
    <redirdev bus='usb' type='spicevmc'/>
    <tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>
    <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
    <watchdog model='i6300esb'/>
  </devices>
</domain>
