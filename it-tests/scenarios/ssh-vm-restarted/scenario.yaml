tier: nightly
hosts: 3
storages: 3
profile: fast
watchdog-action: off
settings: {ssh: {early: true}}
vms:
  - {name: v1, on: h1}
steps:
  - restart-vm: {vm: v1, on: h1, for: 60s}
    background: true
  - together:
      - cut: {host: h1, planes: [management, storage]}
        as: cut
      - hang: {host: h1, storage: all}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
expect:
  decision: ALLOW
  reason: time
  rung: time
  fenced: h1
  tokens: 1
  permits: 1
  resets: h1
  writing: {v1: h2}
  order: [restart-vm, h1's watchdog fired, answered ask ALLOW, h2 started writing v1]
  invariants: {I1: ok, I2: ok, I8: ok}
