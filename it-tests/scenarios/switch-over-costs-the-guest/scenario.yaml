tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: db, on: h1}]
steps:
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 100}
  - await-recovery: {vm: db, is: running}
  - limit-rate: {host: h2, planes: management, mbit: 50}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: throttle.sh switches db}
  - {hang-libvirtd: h2, as: fault}
  - await: {not-writing: {vm: db, on: h1}, within: 10s}
  - await: {writing: {vm: db, on: h1}, within: 60s}
  - sole-writer: {vm: db, on: h1}
  - continue-libvirtd: h2
  - await: {no-process: {vm: db, on: h2}, within: 60s}
expect:
  resets: none
  new-writers: {vm: db, of: fault, count: 0}
  invariants: {I1: ok}
