tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: 5f000000-0000-4000-8000-000000000001}
steps:
  - shell:
      on: all
      run: |
        ip link add up0 type veth peer name switch0
        ip link add br0 up type bridge
        ip link set up0 master br0
        for device in up0 switch0; do ip link set $device up; done
  - shell:
      on: h1
      run: define-guest.sh web 1 destroy idle "<interface type='bridge'><source bridge='br0'/><model type='virtio'/><rom enabled='no'/></interface>"
  - virsh: {on: h1, vm: web, say: start web}
  - await-recovery: {vm: web, is: running, on: h1}
  - wait: 45s
  - shell: {on: all, run: ip link set switch0 down}
  - hold: {process: {vm: web, on: h1}, for: 45s}
  - await-recovery: {vm: web, is: running, on: h1, mentions: [no host that is known to be better off], within: 5s}
  - stop-vm: {vm: web, on: h1, how: kill}
  - wait: 3s
  - await-recovery: {vm: web, is: running, on: h1}
  - await: {process: {vm: web, on: h1}, within: 5s}
expect:
  fenced: none
  self-fenced: none
  alerts: {h1: uplink-down, h2: uplink-down, h3: uplink-down}
