<domain type='qemu'>
  <name>win</name>
  <uuid>aa000000-0000-4000-8000-000000000031</uuid>
  <memory unit='MiB'>64</memory>
  <os><type arch='x86_64' machine='q35'>hvm</type></os>
  <features><acpi/></features>
  <cpu mode='host-model'/>
  <devices>
    <disk type='volume' device='disk'><driver name='qemu' type='qcow2' cache='none'/><source pool='shared' volume='win.qcow2'/><target dev='vda' bus='virtio'/></disk>
    <tpm model='tpm-crb'><backend type='emulator' version='2.0'/></tpm>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>
