tier: nightly
recovery: restart
settings: {hook: {mode: enforce}, health: {command: [/bin/sh, -c, "test -e /run/check && . /run/check || echo ok"], timeout: 2s}}
vms:
  - {name: bridged, uuid: 5f000000-0000-4000-8000-000000000001}
  - {name: named, uuid: 5f000000-0000-4000-8000-000000000002}
  - {name: isolated, uuid: 5f000000-0000-4000-8000-000000000004}
steps:
  - shell:
      on: all
      run: |
        ip link add up0 type veth peer name switch0
        ip link add br0 up type bridge
        ip link add private up type bridge
        ip link set up0 master br0
        for device in up0 switch0; do ip link set $device up; done
        echo "<network><name>lan</name><forward mode='bridge'/><bridge name='br0'/></network>" >/run/lan.xml
        virsh net-create /run/lan.xml
  - shell:
      on: h1
      run: |
        define-guest.sh bridged 1 destroy idle "<interface type='bridge'><source bridge='br0'/><model type='virtio'/><rom enabled='no'/></interface>"
        define-guest.sh named 2 destroy idle "<interface type='network'><source network='lan'/><model type='virtio'/><rom enabled='no'/></interface>"
        define-guest.sh isolated 4 destroy idle "<interface type='bridge'><source bridge='private'/><model type='virtio'/><rom enabled='no'/></interface>"
  - virsh: {on: h1, vm: bridged, say: start bridged}
  - virsh: {on: h1, vm: named, say: start named}
  - virsh: {on: h1, vm: isolated, say: start isolated}
  - await-recovery: {vm: [bridged, named, isolated], is: running, on: h1}
  - shell: {on: h3, run: "echo 'sleep 60' >/run/check"}
  - shell:
      on: h1
      run: for i in 1 2 3 4; do ip link set switch0 down; sleep 5; ip link set switch0 up; sleep 4; done
  - await-recovery: {vm: [bridged, named], is: running, on: h1, within: 1s}
  - shell: {on: h1, run: ip link set switch0 down}
  - await-recovery: {vm: [bridged, named], is: running, on: h1, mentions: [host-degraded, no carrier on up]}
  - await-recovery: {vm: [bridged, named], is: running, on: [h2, h3], within: 70s}
  - await-recovery: {vm: isolated, is: running, on: h1, lacks: [host-degraded], within: 1s}
  - shell: {on: h1, run: "echo 'echo drain fan 2 failed' >/run/check"}
  - await-recovery: {vm: isolated, is: running, on: h1, mentions: [fan 2 failed]}
  - await-recovery: {vm: isolated, is: running, on: h2, within: 70s}
expect:
  fenced: none
  self-fenced: none
  alerts: {h1: [uplink-down, host-degraded], h3: health-command-failed}
