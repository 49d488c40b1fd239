tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: app, xml: app.xml}
steps:
  - shell:
      on: all
      run: |
        cd /etc/libvirt/hooks
        mkdir qemu.d
        mv qemu qemu.d/quorumfence # where the package puts it
        install -m 755 {here}/site-hook qemu
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 4M
        virsh -q define {here}/app.xml
        virsh -q start app
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - qf: {say: plan --lose h1, ends: 1, mentions: [if a libvirt hook makes it], within: 15s}
  - qf: vm policy app --hosts h1,h2
  - shell: {on: h2, run: touch /run/app-volume}
  - qf: {say: plan --lose h1, ends: 1, mentions: [has something else under], within: 15s}
  - shell: {on: h2, run: rm /run/app-volume; chmod -x /etc/libvirt/hooks/qemu}
  - qf: {say: plan --lose h1, ends: 1, mentions: [does not see], within: 15s}
  - shell: {on: h2, run: chmod +x /etc/libvirt/hooks/qemu}
  - qf: {say: plan --lose h1, within: 15s}
  - qf: {say: host drain h1 --wait 60s, mentions: [DRAINED]}
  - qf: host resume h1
  - virsh: {on: h2, vm: app, say: suspend app}
  - wait: 5s
  - power-off: h2
  - await-recovery: {vm: app, is: running, on: h1, mentions: [came back paused], within: 60s}
  - qf: {say: status, ends: 1, mentions: [1 VM came back paused, Run virsh resume app on h1], within: 10s}
  - virsh: {on: h1, vm: app, say: resume app}
  - qf: {say: status, ends: 1, lacks: [paused], within: 10s}
expect:
  resets: none
