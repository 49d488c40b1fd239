<domain type='qemu'>
  <name>app</name>
  <uuid>fe000000-0000-4000-8000-000000000001</uuid>
  <memory unit='MiB'>32</memory>
  <vcpu>1</vcpu>
  <os><type arch='x86_64' machine='pc'>hvm</type></os>
  <features><acpi/></features>
  <devices>
    <disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='none'/><source file='/qf/vm/app.qcow2'/><target dev='vda' bus='virtio'/></disk>
    <controller type='usb' model='none'/>
    <graphics type='vnc' port='5955'/>
    <memballoon model='none'/>
  </devices>
</domain>
