tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: kept, uuid: 5f000000-0000-4000-8000-000000000001}
  - {name: ended, uuid: 5f000000-0000-4000-8000-000000000002}
  - {name: again, uuid: 5f000000-0000-4000-8000-000000000003}
  - {name: dumped, uuid: 5f000000-0000-4000-8000-000000000004}
steps:
  - shell:
      on: h1
      run: |
        define-guest.sh kept 1 preserve none
  - shell:
      on: h2
      run: |
        define-guest.sh ended 2 destroy idle
        define-guest.sh dumped 4 coredump-destroy idle
  - shell:
      on: h3
      run: |
        define-guest.sh again 3 restart idle
  - virsh: {on: h1, vm: kept, say: start kept}
  - virsh: {on: h2, vm: ended, say: start ended}
  - virsh: {on: h2, vm: dumped, say: start dumped}
  - virsh: {on: h3, vm: again, say: start again}
  - await-recovery: {vm: [kept, ended, dumped, again], is: running}
  - await: {writing: {vm: kept, on: h1}, within: 60s}
  - qf: vm policy kept --max-restarts 1
  - shell:
      on: h1
      run: |
        virsh qemu-monitor-command kept --hmp 'o /b 0x505 1'
        virsh domstate kept | grep crashed
  - virsh: {on: h1, vm: kept, say: domstate kept, mentions: [running], within: 20s}
  - wait: 2s
  - await: {writing: {vm: kept, on: h1}, within: 60s}
  - shell:
      on: all
      run: |
        for vm in $(virsh list --name); do virsh qemu-monitor-command $vm --hmp 'o /b 0x505 1' || true; done
  - await-recovery: {vm: kept, is: held, mentions: [crash-loop, panicked]}
  - await-recovery: {vm: [ended, dumped, again], is: running}
  - virsh: {on: h2, vm: ended, say: domstate ended, mentions: [running], within: 20s}
  - virsh: {on: h2, vm: dumped, say: domstate dumped, mentions: [running], within: 60s}
  - virsh: {on: h3, vm: again, say: domstate again, mentions: [running], within: 20s}
  - virsh: {on: h1, vm: kept, say: domstate kept, mentions: [crashed]}
  - qf: vm retry kept
  - await: {writing: {vm: kept, on: h1}, within: 60s}
expect:
  fenced: none
  alerts: {h1: guest-panicked, h2: guest-panicked, h3: guest-panicked}
  invariants: {I1: ok}
