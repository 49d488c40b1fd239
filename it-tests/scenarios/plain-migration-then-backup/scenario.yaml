tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: app, xml: app.xml}
steps:
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 4M
        virsh -q define {here}/app.xml
        virsh -q start app
        virsh -q autostart app
        virsh -q setmaxmem app 48M --config
        qemu-img create -q -f raw /qf/vm/next.img 1M
        virsh -q attach-disk app /qf/vm/next.img sda --targetbus scsi --config
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - shell: {on: h1, run: "virsh migrate --live --unsafe app qemu+tcp://10.77.1.2/system tcp://10.77.1.2"}
  - await-recovery: {vm: app, is: running, on: h2, within: 60s}
  - virsh: {on: h1, vm: app, say: list --all, mentions: [app]}
  - shell:
      on: h2
      run: |
        virsh snapshot-create-as app nightly --disk-only --no-metadata
        sleep 6 # the copy
        virsh blockcommit app vda --active --pivot
        rm /qf/vm/app.nightly
        sleep 4
        virsh destroy app
  - shell: {on: h1, run: "virsh start app || virsh -c qemu+tcp://10.77.1.2/system start app", within: 8s}
  - wait: 2s
  - shell: {host-of: app, run: virsh destroy app}
  - shell: {on: h2, run: virsh start app, within: 10s}
  - virsh: {on: h2, vm: app, say: dominfo app, mentions: ["Autostart: enable", "Max memory: 49152"]}
  - virsh: {on: h2, vm: app, say: domblklist app, mentions: [app.qcow2, next.img]}
  - shell:
      on: h2
      run: |
        virsh migrate --offline --persistent app qemu+tcp://10.77.1.1/system
        virsh undefine app
        sleep 2
        virsh snapshot-create-as app second --disk-only --no-metadata --diskspec sda,snapshot=no
  - virsh: {on: h1, vm: app, say: domblklist app, mentions: [app.second, next.img], within: 8s}
  - shell:
      on: h2
      run: |
        virsh blockcopy app vda /qf/vm/copy.img --format raw --pivot
        virsh detach-disk app sda
  - virsh: {on: h1, vm: app, say: dumpxml app, mentions: [copy.img], lacks: [qcow2, next.img], within: 8s}
  - power-off: h2
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - shell: {on: h1, run: "virsh destroy app; virsh start app; virsh domblklist app", mentions: [copy.img]}
expect:
  resets: none
