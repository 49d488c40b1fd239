tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: one, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: two, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: web, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: locked, uuid: fe000000-0000-4000-8000-000000000004}
  - {name: saving, uuid: fe000000-0000-4000-8000-000000000005}
steps:
  - start-bare-vm: {vm: [one, two], on: h1, mib: 64}
  - start-bare-vm: {vm: web, on: h1}
  - shell:
      on: h2
      run: |
        qemu-img create -q -f qcow2 /qf/vm/saving.qcow2 1M
        virsh -q define <(bare-xml.sh locked 4 "<serial type='pty'/>")
        virsh -q define <(bare-xml.sh saving 5 "<disk type='file'><driver type='qcow2'/>
          <source file='/qf/vm/saving.qcow2'/><target dev='vda'/></disk>")
        virsh -q start locked
        virsh -q start saving
  - await-recovery: {vm: [one, two, web, locked, saving], is: running}
  - slow: {host: h2, storage: vm, by: 3s, what: writes, path: /saving.qcow2}
  - shell:
      on: h2
      run: |
        # Opening a FIFO without a reader blocks the main thread, in a sleep that signals could interrupt.
        mkfifo -m 666 /qf-fifo
        setsid virsh qemu-monitor-command locked --hmp 'pmemsave 0 1 "/qf-fifo"' >/run/locked.out 2>&1 &
        setsid bash -c 'for n in $(seq 4); do date; virsh snapshot-create-as saving; date; done' >/run/saving.out 2>&1 &
  - shell: {on: h1, run: "for vm in one two; do kill -STOP $(cat /run/libvirt/qemu/$vm.pid); done"}
  - qf: {say: host drain h1 --wait 0s, ends: 4, mentions: [other VMs are migrating]}
  - await-recovery: {vm: web, is: running, on: h2, within: 50s}
  - await-recovery: {vm: [one, two], is: blocked, on: h1, mentions: [qemu-unresponsive], within: 5s}
  - qf:
      say: status
      ends: 2
      mentions: [qemu on h1 does not answer for VMs one and two, qemu on h2 does not answer for VM locked]
      lacks: [locked and saving]
      within: 15s
  - shell: {on: h2, run: "cat /run/saving.out /run/locked.out; virsh domcontrol saving; timeout 5 cat /qf-fifo"}
  - mend: {host: h2, storage: vm, path: /saving.qcow2}
  - await: {process: {vm: [one, two], on: h1}, within: 1s}
  - qf: vm stop one
  - await: {no-process: {vm: one, on: h1}, within: 5s}
  - shell: {on: h1, run: "kill -CONT $(cat /run/libvirt/qemu/two.pid)"}
  - qf: {say: status, ends: 1, lacks: [does not answer], within: 15s}
  - await: {no-process: {vm: one, on: h2}, within: 1s}
expect:
  resets: none
  fenced: none
