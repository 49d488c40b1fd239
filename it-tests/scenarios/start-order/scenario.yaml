tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: db, uuid: 5f000000-0000-4000-8000-000000000001}
  - {name: app, uuid: 5f000000-0000-4000-8000-000000000002}
  - {name: bare, uuid: 5f000000-0000-4000-8000-000000000003}
steps:
  - shell:
      on: h1
      run: |
        define-guest.sh db 1 destroy 12
        define-guest.sh app 2 destroy idle
        define-guest.sh bare 3 destroy idle
  - virsh: {on: h1, vm: db, say: start db}
  - virsh: {on: h1, vm: app, say: start app}
  - virsh: {on: h1, vm: bare, say: start bare}
  - await-recovery: {vm: [db, app, bare], is: running}
  - qf: vm policy db --ready agent
  - qf: vm policy app --after db --priority 10
  - qf: {say: vm policy db --after app, ends: 64, mentions: [cycle]}
  - wait: 3s
  - power-off: h1
  - await-recovery: {vm: db, is: running, on: [h2, h3]}
  - await-recovery: {vm: app, is: waiting, mentions: [start-order, for db], within: 2s}
  - await-recovery: {vm: app, is: running, on: [h2, h3], within: 90s}
  - virsh: {vm: db, say: 'qemu-agent-command db {"execute":"guest-ping"}'}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - stop-coordinator: 1
  - power-off: all
  - power-on: all
  - start-coordinator: 1
  - await-recovery: {vm: app, is: waiting, mentions: [start-order], within: 90s}
  - await-recovery: {vm: db, is: running}
  - stop-coordinator: 1
  - start-coordinator: 1
  - await-recovery: {vm: app, is: running, within: 90s}
  - virsh: {vm: db, say: 'qemu-agent-command db {"execute":"guest-ping"}'}
  - qf: vm policy bare --ready agent
  - qf: vm policy app --after db,bare --after-timeout 8s
  - stop-vm: {vm: app, how: kill}
  - await-recovery: {vm: app, is: waiting, mentions: [start-order, for bare]}
  - await-recovery: {vm: app, is: running}
  - await: {alert: {host: h1, code: start-order-timeout}, within: 10s}
expect:
  invariants: {I1: ok}
