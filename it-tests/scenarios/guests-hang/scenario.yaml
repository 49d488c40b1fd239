tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: g1, uuid: 5f000000-0000-4000-8000-000000000001}
  - {name: g2, uuid: 5f000000-0000-4000-8000-000000000002}
  - {name: g3, uuid: 5f000000-0000-4000-8000-000000000003}
steps:
  - shell:
      on: h1
      run: |
        define-guest.sh g1 1 destroy 0
  - shell:
      on: h2
      run: |
        define-guest.sh g2 2 destroy 0
  - shell:
      on: h3
      run: |
        define-guest.sh g3 3 destroy 0
  - virsh: {on: h1, vm: g1, say: start g1}
  - virsh: {on: h2, vm: g2, say: start g2}
  - virsh: {on: h3, vm: g3, say: start g3}
  - shell:
      on: h1
      within: 90s
      run: |
        virsh qemu-agent-command g1 '{"execute":"guest-ping"}'
  - shell:
      on: h2
      within: 90s
      run: |
        virsh qemu-agent-command g2 '{"execute":"guest-ping"}'
  - shell:
      on: h3
      within: 90s
      run: |
        virsh qemu-agent-command g3 '{"execute":"guest-ping"}'
  - qf: vm policy g1 --reset-after 30s
  - qf: vm policy g2 --reset-after 30s
  - qf: vm policy g3 --reset-after 30s
  - wait: 5s
  - shell:
      on: all
      run: |
        virsh qemu-agent-command $(virsh list --name) '{"execute":"qf-hang"}'
  - await-recovery: {vm: [g1, g2, g3], is: waiting, mentions: [all watched guests of all hosts are silent], within: 90s}
  - virsh: {on: h3, vm: g3, say: suspend g3}
  - await: {writing: {vm: g2, on: h2}, within: 90s}
  - virsh: {on: h3, vm: g3, say: domstate g3, mentions: [paused]}
expect:
  fenced: none
  alerts: {h1: guest-hung, h2: guest-hung, h3: guest-hung}
  writing: {g2: h2, g3: nobody}
