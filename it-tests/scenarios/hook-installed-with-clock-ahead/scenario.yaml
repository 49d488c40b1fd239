tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
steps:
  - shell: {on: h1, run: "touch -h -d '+8 hours' /etc/libvirt/hooks/qemu"}
  - shell: {on: h1, run: "bash {here}/vm.sh web 1; virsh -q autostart web"}
  - kill-libvirtd: h1
  - wait: 1s
  - start-libvirtd: h1
  - await-recovery: {vm: web, is: running}
  - wait: 8s
  - qf: status
  - power-off: h1
  - await-recovery: {vm: web, is: running, on: h2, within: 24s}
expect:
  resets: none
