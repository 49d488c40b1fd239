tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: db, on: h1}]
steps:
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 100}
  - await-recovery: {vm: db, is: running}
  - limit-rate: {host: h2, planes: management, mbit: 50}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: virsh domjobinfo db, mentions: [Memory remaining], within: 30s}
  - hang-libvirtd: h2
  - hold: {writing: {vm: db, on: h1}, for: 14s}
  - continue-libvirtd: h2
  - await-recovery: {vm: db, is: blocked, on: h1, mentions: [its libvirt did not answer]}
  - await: {no-process: {vm: db, on: h2}}

  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: throttle.sh switches db}
  - hang-libvirtd: h2
  - wait: 38s
  - continue-libvirtd: h2
  - wait: 3s
  - await: {no-process: {vm: db, on: h1}, within: 1s}
  - await-recovery: {vm: db, is: running, on: h2, within: 60s}
expect:
  resets: none
  self-fenced: none
  invariants: {I1: ok}
