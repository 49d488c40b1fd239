tier: nightly
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - qf: vm policy v1 --hosts h1,h2
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - virsh: {on: h1, vm: v1, say: "pool-create-as scratch dir --target /var/lib/libvirt/boot --build"}
  - virsh: {on: h1, vm: v1, say: "vol-create-as scratch seed.iso 1M --format raw"}
  - virsh: {on: h1, vm: v1, say: "attach-disk v1 /var/lib/libvirt/boot/seed.iso sda --type cdrom --targetbus usb --mode readonly --live"}
  - virsh: {on: h1, vm: v1, say: "vol-delete seed.iso --pool scratch"}
  - wait: 4s
  - qf: plan --lose h1
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 32s}
expect: {writing: {v1: h2}}
