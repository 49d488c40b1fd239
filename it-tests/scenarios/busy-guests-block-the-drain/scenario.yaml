tier: nightly
hosts: 2
profile: normal
recovery: {mode: restart, migrationMaxPause: 500ms}
settings: {hook: {mode: enforce}}
vms: [{name: db1, on: h1}, {name: db2, on: h1}, {name: web, on: h1, idle: 1}]
steps:
  - dirty-memory: {vm: [db1, db2], mib: 32, mib-per-second: 1600}
  - shell: {on: h1, run: "for vm in db1 db2; do virsh migrate-setspeed $vm 20; done"}
  - await-recovery: {vm: [db1, db2, web1], is: running}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - together:
      - await-recovery: {vm: web1, is: running, on: h2, within: 75s}
      - shell: {on: h1, run: "throttle.sh reaches db1 20; throttle.sh ends db1"}
      - shell: {on: h1, run: "throttle.sh reaches db2 20; throttle.sh ends db2"}
  - shell: {on: h1, run: "throttle.sh lifted db1; throttle.sh lifted db2", within: 5s}
  - await-recovery: {vm: [db1, db2], is: blocked, on: h1, mentions: [aborted by the agent, MiB/s]}
  - hold: {no-process: {vm: [db1, db2], on: h2}, for: 10s}
  - await: {writing: {vm: [db1, db2], on: h1}}
  - qf: {say: status, ends: 1, mentions: [DEGRADED, db1]}
expect:
  resets: none
  self-fenced: none
