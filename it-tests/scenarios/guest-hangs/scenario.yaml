tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: hung, uuid: 5f000000-0000-4000-8000-000000000001}
  - {name: mute, uuid: 5f000000-0000-4000-8000-000000000002}
  - {name: quit, uuid: 5f000000-0000-4000-8000-000000000003}
  - {name: frozen, uuid: 5f000000-0000-4000-8000-000000000004}
steps:
  - shell:
      on: h1
      run: |
        define-guest.sh hung 1 destroy 0
        define-guest.sh mute 2 destroy 0
  - shell:
      on: h2
      run: |
        define-guest.sh quit 3 destroy 0
        define-guest.sh frozen 4 destroy 0
  - virsh: {on: h1, vm: hung, say: start hung}
  - virsh: {on: h1, vm: mute, say: start mute}
  - virsh: {on: h2, vm: quit, say: start quit}
  - virsh: {on: h2, vm: frozen, say: start frozen}
  - shell:
      on: h1
      within: 90s
      run: |
        virsh qemu-agent-command hung '{"execute":"guest-ping"}'
        virsh qemu-agent-command mute '{"execute":"guest-ping"}'
  - shell:
      on: h2
      within: 90s
      run: |
        virsh qemu-agent-command quit '{"execute":"guest-ping"}'
        virsh qemu-agent-command frozen '{"execute":"guest-ping"}'
  - virsh: {on: h2, vm: frozen, say: domfsfreeze frozen}
  - qf: vm policy hung --reset-after 30s
  - qf: vm policy mute --reset-after 30s
  - qf: vm policy quit --reset-after 30s
  - qf: vm policy frozen --reset-after 30s
  - wait: 5s
  - shell:
      on: h2
      run: |
        virsh qemu-agent-command quit '{"execute":"qf-quit"}'
        virsh qemu-agent-command frozen '{"execute":"qf-mute"}'
  - shell:
      on: h1
      run: |
        virsh qemu-agent-command mute '{"execute":"qf-mute"}'
        virsh qemu-agent-command hung '{"execute":"qf-hang"}'
  - await: {alert: {host: h1, code: guest-hung}, within: 80s}
  - await: {writing: {vm: hung, on: h1}, within: 60s}
  - await-recovery: {vm: frozen, is: waiting, mentions: [guest-hung, its file systems are frozen]}
  - await-recovery: {vm: [hung, mute, quit], is: running}
  - shell:
      on: all
      ends: 1
      run: |
        grep -h 'recovery reset the guest' /var/log/qf/agent*.log | grep -v 000000000001
expect:
  fenced: none
  writing: {hung: h1, mute: h1, quit: nobody, frozen: nobody}
  invariants: {I1: ok}
