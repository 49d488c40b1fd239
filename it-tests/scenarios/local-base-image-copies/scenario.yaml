tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, xml: v1.xml}, {name: a, on: h2, idle: 1}]
steps:
  - shell:
      on: all
      run: |
        cd /var/lib/libvirt/images
        truncate -s 1M base.raw
        [ "$HOSTNAME" != h3 ] || echo another | dd of=base.raw bs=512k seek=1 conv=notrunc status=none
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 -F raw -b /var/lib/libvirt/images/base.raw /qf/vm/v1.qcow2
        virsh define {here}/v1.xml
        virsh start v1
        vm-facts.sh record v1
  - await-recovery: {vm: v1, is: running, on: h1}
  - wait: 5s
  - qf: {say: plan --lose h1, within: 30s}
  - power-off: h1
  - await-recovery: {vm: v1, is: running, on: h2}
  - shell: {on: h2, run: vm-facts.sh check v1}
expect:
  fenced: h1
