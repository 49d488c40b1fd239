tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: {mode: restart, migrationTransport: tls}
settings: {hook: {mode: enforce}}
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
  - cut: {host: h2, planes: management}
  - shell: {on: h1, run: timeout 5 virsh domjobabort db, ends: 124}
  - await: {not-writing: {vm: db, on: h1}, within: 5s}
  - await: {writing: {vm: db, on: h1}, within: 45s}
  - heal: {host: h2}
  - await: {no-process: {vm: db, on: h2}, within: 60s}
  - await-recovery: {vm: db, is: blocked, on: h1, mentions: [the switch-over hung]}

  - limit-rate: {host: h2, planes: management, mbit: 50}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: throttle.sh switches db}
  - together:
      - cut: {host: h2, planes: management}
      - kill-agent: {host: h1, keep-down: true}
  - await: {not-writing: {vm: db, on: h1}, within: 10s}
  - await: {writing: {vm: db, on: h1}, within: 50s}
  - heal: {host: h2}
  - start-agent: h1
  - await: {no-process: {vm: db, on: h2}, within: 60s}
  - await-recovery: {vm: db, is: blocked, on: h1, mentions: [while the agent was not running]}

  - dirty-memory: {vm: db, mib-per-second: 0}
  - qf: {say: host drain h1 --wait 60s, mentions: [DRAINED]}
  - await: {writing: {vm: db, on: h1}} # a guest writes under the name of the host that booted it
expect:
  resets: none
  self-fenced: none
  invariants: {I1: ok}
