tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: win, uuid: aa000000-0000-4000-8000-000000000040}]
steps:
  - shell:
      on: h1
      within: 60s
      run: |
        mkdir -p /tmp/win
        echo win >/tmp/win/loader.efi
        cp {here}/startup.nsh /tmp/win
        qemu-img convert -O raw fat:floppy:/tmp/win /qf/vm/win.raw
        virt-install --quiet --name win --uuid aa000000-0000-4000-8000-000000000040 --virt-type qemu --machine q35 --memory 128 \
          --osinfo generic --import --disk /qf/vm/win.raw,bus=virtio,cache=none --serial file,path=/var/log/qf/win.log \
          --boot firmware=efi,firmware.feature0.name=secure-boot,firmware.feature0.enabled=no \
          --tpm emulator --network none --graphics none --noautoconsole
  - shell: {on: h1, run: grep -a end-of-entries /var/log/qf/win.log, within: 90s}
  - shell: {on: h1, run: vm-facts.sh record win, mentions: [qf-entry-win, endorsement key]}
  - qf: vm stop win
  - shell: {on: h1, run: virsh -q desc win --config edited-while-off}
  - shell: {on: [h2, h3], run: qf-agent vm dumpxml win, mentions: [edited-while-off], within: 15s}
  - reinstall: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - kill-agent: {host: h2}
  - await: {phase: {host: h2, is: JOINED}, within: 60s}
  - shell: {on: h1, run: virsh list --all, lacks: [win], within: 30s}
  - hold: {no-process: {vm: win, on: all}, for: 10s}
  - qf: {say: vms, mentions: [h1 win, stopped]}
  - qf: {say: vm start win h2, mentions: [runs on h2]}
  - shell: {on: h2, run: grep -a qf-entry-win /var/log/qf/win.log, within: 90s}
  - shell: {on: h2, run: vm-facts.sh check win; virsh desc win, mentions: [edited-while-off]}
  - qf: vm stop win
  - qf: {say: vm migrate win h1, mentions: [MIGRATED, stays off]}
  - shell: {on: h2, run: virsh list --all, lacks: [win]}
  - shell: {on: h1, run: virsh -q start win; vm-facts.sh check win}
  - qf: explain vm win
expect:
  resets: none
