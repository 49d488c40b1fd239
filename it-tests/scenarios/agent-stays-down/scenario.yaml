tier: nightly
hosts: 3
storages: 3
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - kill-agent: {host: h1, keep-down: true}
  - hold: {process: {vm: v1, on: h1}, for: 25s}
  - await: {alert: {host: h2, code: agent-away}, within: 5s}
  - start-agent: h1
  - await: {phase: {host: h1, is: JOINED}, within: 30s}
  - hold: {writing: {vm: v1, on: h1}, for: 8s}
expect:
  writers: {v1: [h1]}
  new-writers: {vm: v1, of: kill-agent, count: 0}
  fenced: none
  self-fenced: none
  resets: none
