tier: nightly
hosts: 3
storages: 3
profile: normal
version: fe2305f0
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - upgrade-agent: h2
  - await: {phase: {host: h2, is: JOINED}, within: 30s}
  - upgrade-agent: h3
  - await: {phase: {host: h3, is: JOINED}, within: 30s}
  - power-off: all
  - wait: 2s
  - power-on: all
  - slow: {host: all, storage: all, by: 250ms}
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - await: {phase: {host: h2, is: JOINED}, within: 90s}
  - await: {phase: {host: h3, is: JOINED}, within: 90s}
  - mend: {host: all, storage: all}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 5s, until: ALLOW, for: 30s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  writers: {v1: [h1, h2]}
  self-fenced: none
  resets: none
