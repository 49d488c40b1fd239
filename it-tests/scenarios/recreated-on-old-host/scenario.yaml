tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: db, xml: db.xml}
  - {name: twin, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - virsh: {on: h1, vm: db, say: "define {here}/db.xml"}
  - virsh: {on: h1, vm: db, say: start db --paused} # the lab's guest names the host on which it booted
  - await-recovery: {vm: db, is: running, on: h1}
  - qf: {say: host drain h1 --wait 60s, mentions: [DRAINED]}
  - virsh: {on: h2, vm: db, say: resume db}
  - qf: host resume h1
  - await: {writing: {vm: db, on: h2}, within: 90s}
  - shell:
      on: h1
      run: |
        virsh dominfo db || virt-install --quiet --name db --uuid fe000000-0000-4000-8000-000000000002 --virt-type qemu --machine pc \
          --memory 128 --osinfo generic --import --network none --graphics none --noautoconsole --noreboot \
          --disk /qf/vm/db.raw,bus=virtio,cache=none --disk /run/qf-lab/host-name,bus=virtio,readonly=on \
          --boot "kernel=/qf-guest/vmlinuz,initrd=/qf-guest/initrd,kernel_args=$(xmllint --xpath 'string(//cmdline)' {here}/db.xml)"
  - virsh: {on: h1, vm: twin, say: start db, refused: That VM runs on h2}
  - hold: {no-process: {vm: twin, on: h1}, for: 1s}
expect:
  writing: {db: h2}
  invariants: {I1: ok}
