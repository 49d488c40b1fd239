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
  - {lose-finish: {vm: db, on: h2, how: drop}, as: fault}
  - kill-libvirtd: h1
  - start-libvirtd: h1
  - await: {writing: {vm: db, on: h1}, within: 30s}
  - sole-writer: {vm: db, on: h1}
  - heal-finish: h2

  - shell: {on: h1, run: "virsh domjobinfo db | grep 'Memory remaining' || ! virsh domstate db", within: 60s}
  - shell: {on: h1, run: throttle.sh switches db}
  - kill-agent: {host: [h1, h2], keep-down: true}
  - await: {no-process: {vm: db, on: h1}, within: 30s}
  - shell: {on: h2, run: virsh domstate db, mentions: [running], within: 5s}
  - sole-writer: {vm: db, on: h2}
  - start-agent: [h1, h2]
  - await-recovery: {vm: db, is: running, on: h2, within: 60s}

  - virsh: {on: h2, vm: db, say: suspend db}
  - qf: {say: host resume h1, within: 30s}
  - qf: {say: vm migrate db h1}
  - shell: {on: h1, run: "! virsh dumpxml db | grep handover", within: 5s}
  - shell: {on: h1, run: virsh domstate db, mentions: [paused]}
  - virsh: {on: h1, vm: db, say: resume db}
  - sole-writer: {vm: db, on: h1}
  - shell: {on: [h1, h2], run: "pgrep -f [m]igration-guard", ends: 1, within: 15s}
expect:
  resets: none
  self-fenced: none
  new-writers: {vm: db, of: fault, count: 0}
  invariants: {I1: ok}
