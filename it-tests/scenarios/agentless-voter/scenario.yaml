tier: nightly
hosts: 3
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - kill-agent: {host: h2, keep-down: true}
  - await: {alert: {host: h3, code: agent-away}, within: 20s}
  - power-off: h1
  - await: {writing: {vm: v1, on: h3}, within: 30s}
  - shell: {on: h2, run: "grep -q '^promise .* suspect=h1 ' /run/quorumfence/promises"}
  - start-agent: h2
  - await: {phase: {host: h2, is: JOINED}, within: 30s}
  - hold: {writing: {vm: v2, on: h2}, for: 5s}
expect:
  writers: {v1: [h1, h3], v2: [h2]}
  self-fenced: none
  resets: none
