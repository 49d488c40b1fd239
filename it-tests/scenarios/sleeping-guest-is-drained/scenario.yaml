tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: desk, uuid: fe000000-0000-4000-8000-000000000001}, {name: nap, uuid: fe000000-0000-4000-8000-000000000002}]
steps:
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/desk.qcow2 4M
        small-vm.sh desk fe000000-0000-4000-8000-000000000001 /qf/vm/desk.qcow2 | sed "s#<devices>#<features><acpi/></features><pm><suspend-to-mem enabled='yes'/></pm>&#" >/run/desk.xml
        virsh -q define /run/desk.xml
        virsh -q start desk
        # The memory of this one takes seconds to send.
        head -c 8M /dev/urandom >/qf/vm/noise
        noise="<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'><arg value='-device'/><arg value='loader,file=/qf/vm/noise,addr=0x400000,force-raw=on'/></commandline>"
        bare-xml.sh nap 2 | sed "s#<devices>#<features><acpi/></features><pm><suspend-to-mem enabled='yes'/></pm>$noise&#" >/run/nap.xml
        virsh -q 'define /run/nap.xml; start nap; migrate-setspeed nap 1'
  - await-recovery: {vm: [desk, nap], is: running, on: h1}
  # The monitor writes to ACPI's control register, as a guest would.
  - shell: {on: h1, run: "virsh qemu-monitor-command desk --hmp 'o /h 0x604 0x2400'; sleep 1; virsh domstate desk", mentions: [pmsuspended], within: 30s}
  - wait: 5s
  - together:
      - qf: {say: host drain h1 --wait 60s, mentions: [DRAINED]}
      - shell:
          on: h1
          within: 40s
          mentions: [PMSuspended]
          run: |
            until virsh domjobinfo nap | grep -q 'Memory remaining'; do sleep 0.2; done
            (sleep 1; virsh qemu-monitor-command nap --hmp 'o /h 0x604 0x2400') &
            virsh event nap --event lifecycle --timeout 10
  - virsh: {on: h2, vm: nap, say: domstate nap, mentions: [running], within: 10s}
  - shell: {on: h2, run: "virsh domstate desk", mentions: [running], within: 15s}
  - qf: host resume h1
  - wait: 5s
  - shell: {on: h2, run: "virsh qemu-monitor-command desk --hmp 'o /h 0x604 0x2400'; sleep 1; virsh domstate desk", mentions: [pmsuspended], within: 15s}
  - wait: 5s
  - power-off: h2
  - await-recovery: {vm: desk, is: running, on: h1, within: 70s}
  - virsh: {on: h1, vm: desk, say: domstate desk, mentions: [running], within: 10s}
expect: {self-fenced: none}
