tier: nightly
hosts: 3
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await-recovery: {vm: v1, is: running, on: h1}
  - pause-agent: {host: h1, keep-down: true}
  - shell: {on: h1, run: "pid=$(sed -n 's/^pid=//p' /run/quorumfence/agent); kill -TERM $pid; kill -CONT $pid"}
  - await: {alert: {host: h2, code: agent-away}, within: 20s}
  - stop-vm: {vm: v1, on: h1}
  - hold: {writing: {vm: v2, on: h2}, for: 30s}
  - start-agent: h1
  - await: {phase: {host: h1, is: JOINED}, within: 30s}
  - hold: {writing: {vm: v2, on: h2}, for: 10s}
expect:
  writers: {v1: [h1], v2: [h2]}
  new-writers: {vm: v1, of: stop-vm, count: 0}
  fenced: none
  self-fenced: none
  resets: none
