<domain type='qemu'>
  <name>v1</name>
  <uuid>5f000000-0000-4000-8000-000000000001</uuid>
  <memory unit='MiB'>128</memory>
  <vcpu>1</vcpu>
  <os><type arch='x86_64' machine='pc'>hvm</type><kernel>/qf-guest/vmlinuz</kernel><initrd>/qf-guest/initrd</initrd><cmdline>console=ttyS0 quiet nokaslr tsc=reliable no_timer_check mitigations=off qf.host=h0 qf.slot=0</cmdline></os>
  <features><acpi/><apic/></features>
  <devices>
    <disk type='file' device='disk'><driver name='qemu' type='raw' cache='none'/><source file='/qf/vm/restored.raw'/><target dev='vda' bus='virtio'/></disk>
    <disk type='file' device='disk'><source file='/run/qf-lab/host-name'/><target dev='vdb' bus='virtio'/><readonly/></disk>
    <controller type='usb' model='none'/>
    <memballoon model='none'/>
  </devices>
</domain>
