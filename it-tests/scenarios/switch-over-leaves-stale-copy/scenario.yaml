tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: {mode: restart, migrationTransport: tcp, returnVms: never}
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: db, on: h1}]
steps:
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 100}
  - await-recovery: {vm: db, is: running}
  - limit-rate: {host: h2, planes: management, mbit: 50}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: throttle.sh switches db}
  - lose-finish: {vm: db, on: h2, how: reset}
  - await: {writing: {vm: db, on: h1}, within: 30s}
  - sole-writer: {vm: db, on: h1}
  - shell: {on: h2, run: virsh domstate db, mentions: [paused]}
  - {power-off: h1, as: fault}
  - await: {writing: {vm: db, on: h2}, within: 60s} # a guest writes under the name of the host that booted it
  - await-recovery: {vm: db, is: running, on: h2}
expect:
  resets: none
  new-writers: {vm: db, of: fault, count: 1}
  invariants: {I1: ok}
