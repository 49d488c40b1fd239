tier: nightly
hosts: 2
profile: normal
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 10s}
vms: [{name: v1, on: h1}]
steps:
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/quiet.qcow2 4M
        bare-xml.sh quiet 9 "<disk type='file' device='disk'><driver name='qemu' type='qcow2' cache='none'/>
          <source file='/qf/vm/quiet.qcow2'/><target dev='vda' bus='virtio'/></disk>" >/run/quiet.xml
        virsh -q create /run/quiet.xml
  - wait: 40s
  - shell: {on: h1, run: virsh dominfo v1; virsh dominfo quiet, lacks: [custom monitor]}
  - hang: {host: h1, storage: vm, what: writes}
  - await: {alert: {host: h1, code: vm-disk-hangs}, within: 35s}
  - qf: {say: status, ends: 2, within: 5s, mentions: [Disk vda of VM v1 has had writes pending], lacks: [VM quiet]}
  - hold: {process: {vm: v1, on: h1}, for: 12s}
  - release: {host: h1, storage: vm}
  - await: {writing: {vm: v1, on: h1}}
  - qf: {say: status, within: 20s, mentions: [HEALTHY]}
expect:
  fenced: none
  self-fenced: none
  invariants: {I1: ok}
