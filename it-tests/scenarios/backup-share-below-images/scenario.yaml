tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: plain, uuid: fe000000-0000-4000-8000-000000000001}, {name: reader, uuid: fe000000-0000-4000-8000-000000000002}]
steps:
  - shell: {on: h1, run: "mkdir /qf/vm/backup; start-small-vm.sh plain fe000000-0000-4000-8000-000000000001"}
  - shell:
      on: h1
      run: |
        mkdir /qf/vm/media; truncate -s 1M /qf/vm/media/rescue.iso; qemu-img create -q -f qcow2 /qf/vm/reader.qcow2 4M
        small-vm.sh reader fe000000-0000-4000-8000-000000000002 /qf/vm/reader.qcow2 |
          sed "s#</devices>#<disk type='file' device='cdrom'><source file='/qf/vm/media/rescue.iso'/><target dev='hda'/></disk>&#" >/run/reader.xml
        virsh -q 'define /run/reader.xml; start reader'
  - await-recovery: {vm: [plain, reader], is: running, on: h1}
  # This stands for a dead share that is mounted there.
  - hang: {host: all, storage: vm, path: /backup}
  - hang: {host: all, storage: vm, path: /media/rescue.iso}
  - wait: 40s
  - shell: {on: h1, run: timeout 5 virsh qemu-monitor-command reader --hmp info status, mentions: [running]}
  - shell: {on: h2, run: timeout 10 qemu-img info -U /qf/vm/plain.qcow2}
  - power-off: h1
  - await-recovery: {vm: [plain, reader], is: running, on: h2, within: 45s}
  - mend: {host: h2, storage: vm, path: /backup}
expect: {fenced: h1, self-fenced: none}
