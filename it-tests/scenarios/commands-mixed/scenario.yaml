tier: nightly
version: 77855833
coordinators: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
steps:
  - link-coordinator: 1
  - link-coordinator: 2
  - shell:
      on: h1
      run: |
        as --32 -o /tmp/guest.o "$(dirname "$(command -v small-vm.sh)")/button-guest.s"
        ld -m elf_i386 -Ttext 0x7c00 --oformat binary -o /qf/vm/web.img /tmp/guest.o
        truncate -s 1M /qf/vm/web.img
        small-vm.sh web fe000000-0000-4000-8000-000000000001 /qf/vm/web.img >/tmp/vm.xml
        sed -i 's/qcow2/raw/; s,</os>,&<features><acpi/></features>,' /tmp/vm.xml
        virsh -q define /tmp/vm.xml
        virsh -q start web
  - qf: {say: explain vm web, mentions: [is running on h1], within: 60s}
  - qf: {say: explain vm web, coordinator: 2, mentions: [is running on h1], within: 60s}
  - await-recovery: {vm: web, is: running}
  - stop-coordinator: 1
  - start-coordinator: 1
  - qf: {say: plan --drain h1, mentions: [web], within: 60s}
  - qf: {say: vm stop web --by alice}
  - qf: {say: vm start web h2, mentions: [runs on h2]}
  - qf: {say: vm migrate web h3, within: 30s}
  - upgrade-agent: {host: h1}
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - qf: {say: vm migrate web h1, within: 30s}
  - qf: {say: vm migrate web h2}
  - qf: {say: vm shutdown web, mentions: [STOPPED]}
  - qf: {say: vm start web h1, coordinator: 2, mentions: [runs on h1]}
  - qf: {say: vm shutdown web, coordinator: 2}
  - qf: {say: vm start web h3, mentions: [runs on h3]}
  - qf: {say: vm migrate web h1, coordinator: 2, within: 30s}
  - hold: {no-process: {vm: web, on: [h2, h3]}, for: 5s}
  - qf: {say: explain vm web, coordinator: 2, mentions: [is running on h1, alice, It was stopped on h2]}
  - qf: {say: vm stop web, coordinator: 2}
  - same-history:
      vm: web
      kinds: [vm-stopped, vm-moved, vm-moved, vm-moved, vm-moved, vm-stopped, vm-moved, vm-stopped, vm-moved, vm-moved,
              vm-stopped]
expect:
  fenced: none
