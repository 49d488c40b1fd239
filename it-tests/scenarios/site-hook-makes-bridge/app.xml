<domain type='qemu'>
  <name>app</name>
  <uuid>fe000000-0000-4000-8000-000000000001</uuid>
  <memory unit='MiB'>32</memory>
  <vcpu>1</vcpu>
  <os><type arch='x86_64' machine='pc'>hvm</type></os>
  <features><acpi/></features>
  <devices>
    <disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='none'/><source file='/run/app-volume'/><target dev='vda' bus='virtio'/></disk>
    <interface type='bridge'><source bridge='br20'/><model type='virtio'/><driver name='qemu'/><rom enabled='no'/></interface>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>
