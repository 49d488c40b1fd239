tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: {mode: restart, migrationTransport: tls}
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: db, on: h1}]
steps:
  - shell: {on: h1, run: migration-tls.sh}
  - shell: {on: h2, run: migration-tls.sh}
  - kill-libvirtd: [h1, h2]
  - start-libvirtd: [h1, h2]
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 100}
  - await-recovery: {vm: db, is: running}
  - limit-rate: {host: h2, planes: management, mbit: 50}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: throttle.sh switches db}
  - {lose-finish: {vm: db, on: h2, how: reset}, as: fault}
  - wait: 6s
  - heal-finish: h2
  - wait: 10s
  - sole-writer: db
  - dirty-memory: {vm: db, mib-per-second: 0}
  - qf: {say: host drain h1 --wait 90s, mentions: [DRAINED]}
  - sole-writer: {vm: db, on: h2}
expect:
  resets: none
  new-writers: {vm: db, of: fault, count: 0}
  invariants: {I1: ok}
