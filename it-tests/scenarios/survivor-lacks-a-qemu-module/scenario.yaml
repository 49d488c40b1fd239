tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: desk, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: rich, xml: rich.xml}
steps:
  - shell:
      on: h2
      run: |
        mkdir /root/modules
        mv /usr/lib/*/qemu/hw-display-qxl.so /root/modules
        touch /usr/bin/qemu-system-x86_64
        virsh define <(bare-xml.sh probe 9 "<video><model type='qxl'/></video>")
      ends: 1
      mentions: [qxl]
  - shell: {on: h2, run: "touch /run/before; setsid virsh event --all --loop --timeout 120 >/run/events 2>&1 &"}
  - shell: {on: h1, run: "virsh -q define <(bare-xml.sh desk 1 \"<video><model type='qxl'/></video>\"); virsh -q start desk"}
  - shell: {on: h1, run: "qemu-img create -q -f qcow2 /qf/vm/rich.qcow2 1M; virsh -q define {here}/rich.xml; virsh -q start --paused rich"}
  - await-recovery: {vm: [desk, rich], is: running}
  - qf: {say: plan --lose h1, ends: 1, mentions: [h2 has a libvirt that refuses the VM, qxl], within: 10s}
  - qf: {say: status, ends: 1, mentions: [desk], within: 10s}
  - shell: {on: h2, run: "cp /root/modules/* /usr/lib/*-linux-gnu/qemu/"}
  - qf: {say: plan --lose h1, within: 20s}
  - shell: {on: h2, run: "rm /usr/lib/*/qemu/hw-usb-redirect.so"}
  - qf: {say: plan --lose h1, ends: 1, mentions: [USB redirection], lacks: [qxl], within: 20s}
  - shell:
      on: h2
      run: |
        find /etc/libvirt /var/lib/libvirt /var/log/libvirt /var/log/swtpm /run/libvirt -newer /run/before 2>/dev/null |
          grep -v 'qmp-\|^/var/lib/libvirt/qemu$' | tee /run/traces || true
        cat /run/events
        test -z "$(cat /run/events /run/traces; virsh -q list --all; ip -o link | grep vnet)"
  - power-off: h1
  - await-recovery: {vm: desk, is: running, on: h2}
  - await-recovery: {vm: rich, is: blocked, mentions: [USB redirection]}
expect:
  fenced: h1
