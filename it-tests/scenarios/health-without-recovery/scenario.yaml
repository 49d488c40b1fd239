tier: nightly
vms:
  - {name: web, uuid: 5f000000-0000-4000-8000-000000000001}
steps:
  - shell:
      on: all
      run: |
        ip link add up0 type veth peer name switch0
        ip link add up1 type veth peer name switch1
        ip link add br0 up type bridge
        ip link set up0 master br0
        for device in up0 up1 switch0 switch1; do ip link set $device up; done
  - shell:
      on: h1
      run: define-guest.sh web 1 preserve idle "<interface type='bridge'><source bridge='br0'/><model type='virtio'/><rom enabled='no'/></interface>"
  - virsh: {on: h1, vm: web, say: start web}
  - shell: {on: h1, run: "ip link set switch0 down; virsh qemu-monitor-command web --hmp 'o /b 0x505 1'"}
  - await: {alert: {host: h1, code: uplink-down}, within: 45s}
  - await: {alert: {host: h1, code: guest-panicked}, within: 10s}
  # The lab's hosts get no device nodes for macvtap, so no VM uses this one.
  - shell: {on: h2, run: ip link add link up1 name macvtap0 up type macvtap; ip link set switch1 down}
  - await: {alert: {host: h2, code: uplink-down}, within: 45s}
  - wait: 5s
  - virsh: {on: h1, vm: web, say: domstate web, mentions: [crashed]}
expect:
  fenced: none
