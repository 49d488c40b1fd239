tier: nightly
hosts: 3
storages: 3
version: fe2305f0
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - upgrade-agent: h2
  - await: {phase: {host: h2, is: JOINED}, within: 30s}
  - upgrade-agent: h3
  - await: {phase: {host: h3, is: JOINED}, within: 30s}
  - hold: {writing: {vm: v2, on: h2}, for: 8s}
  - power-off: h1
  - kill-agent: {host: h2, keep-down: true}
  - ask: {vm: v1, lastHost: h1, destination: h3, wait: 30s, until: ALLOW}
  - await: {writing: {vm: v1, on: h3}, within: 30s}
  - shell: {on: h2, run: "grep -q '^promise .* suspect=h1 ' /run/quorumfence/promises"}
  - downgrade-agent: h2
  - await: {phase: {host: h2, is: JOINED}, within: 30s}
  - hold: {writing: {vm: v2, on: h2}, for: 5s}
  # The agent has rewritten the list as it joined the cell's work, and has kept the promise.
  - shell: {on: h2, run: "grep -q '^promise .* suspect=h1 ' /run/quorumfence/promises"}
expect:
  reason: time
  writers: {v1: [h1, h3], v2: [h2]}
  self-fenced: none
  resets: none
