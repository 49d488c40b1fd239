tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: win, uuid: aa000000-0000-4000-8000-000000000041}]
steps:
  - shell:
      on: h1
      within: 60s
      run: |
        mkdir -p /tmp/win
        echo win >/tmp/win/loader.efi
        cp {here}/startup.nsh /tmp/win
        qemu-img convert -O raw fat:floppy:/tmp/win /qf/vm/win.raw
        virt-install --quiet --name win --uuid aa000000-0000-4000-8000-000000000041 --virt-type qemu --machine q35 --memory 128 \
          --osinfo generic --import --disk /qf/vm/win.raw,bus=virtio,cache=none --serial file,path=/var/log/qf/win.log \
          --boot firmware=efi,firmware.feature0.name=secure-boot,firmware.feature0.enabled=no \
          --network none --graphics none --noautoconsole
  - await-recovery: {vm: win, is: running, on: h1}
  - shell: {on: h1, run: grep -a awaits-key /var/log/qf/win.log, within: 150s}
  - wait: 2s
  - back-up-host: h1
  # The guest adds a boot entry, and shuts down.
  - shell: {on: h1, run: virsh send-key win KEY_A}
  - await: {no-process: {vm: win, on: h1}}
  - shell: {on: h1, run: "strings -el /var/lib/libvirt/qemu/nvram/win_VARS.fd | grep qf-entry", mentions: [qf-entry-last]}
  - qf: {say: vms, mentions: [stopped], within: 15s}
  - wait: 4s
  - order-restore: h1
  - power-cycle: h1
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - shell: {on: h1, run: test ! -e /qf/vm/restore}
  - wait: 10s
  - qf: vm start win h2
  - qf: vm stop win
  - wait: 3s
  - shell: {on: h2, run: "strings -el /var/lib/libvirt/qemu/nvram/win_VARS.fd | grep qf-entry", mentions: [qf-entry-last]}
  - qf: vm start win h1
  - shell:
      on: h1
      run: |
        strings -el /var/lib/libvirt/qemu/nvram/win_VARS.fd | grep qf-entry | sort -u | tee /run/entries
        grep -q qf-entry-last /run/entries
    as: has-its-variables
expect:
  resets: none
