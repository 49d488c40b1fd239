tier: nightly
hosts: 2
profile: normal
recovery: {mode: restart, migrationTransport: tls, migrationMaxPause: 700ms}
settings: {hook: {mode: enforce}}
vms: [{name: db, on: h1}]
steps:
  - shell: {on: h1, run: migration-tls.sh}
  - shell: {on: h2, run: migration-tls.sh}
  - kill-libvirtd: [h1, h2]
  - start-libvirtd: [h1, h2]
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 1600}
  - virsh: {on: h1, vm: db, say: migrate-setspeed db 12}
  - await-recovery: {vm: db, is: running}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: "throttle.sh reaches db 20; virsh domjobabort db"}
  - await-recovery: {vm: db, is: blocked, on: h1, mentions: [aborted by an operator]}
  - hold: {no-process: {vm: db, on: h2}, for: 10s}

  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: "throttle.sh reaches db 20; virsh migrate-setspeed db 4"}
  - kill-agent: h1
  - await: {agent-silent: h1}
  - virsh: {on: h1, vm: db, say: migrate-setmaxdowntime db 300}
  - shell: {on: h1, run: "[ $(virsh migrate-getmaxdowntime db) -gt 300 ]", within: 45s}
  - await-recovery: {vm: db, is: migrating}
  - kill-agent: {host: h1, keep-down: true}
  - shell: {on: h1, run: "virsh migrate-setspeed db 16; throttle.sh ends db"}
  - shell: {on: h1, run: throttle.sh lifted db, within: 5s}
  - start-agent: h1
  - await-recovery: {vm: db, is: blocked, on: h1, mentions: [while the agent was not running]}

  - dirty-memory: {vm: db, mib-per-second: 0}
  - virsh: {on: h1, vm: db, say: migrate-setspeed db 4}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: virsh domjobinfo db, mentions: [Memory remaining], within: 30s}
  - kill-agent: h1
  - await-recovery: {vm: db, is: running, on: h2, within: 90s}
  - shell: {on: h1, run: "pgrep -f [m]igration-guard", ends: 1, within: 15s}
  - await: {writing: {vm: db, on: h1}}
expect:
  resets: none
  self-fenced: none
