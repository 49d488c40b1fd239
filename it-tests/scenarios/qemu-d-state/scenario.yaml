tier: nightly
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - hang: {host: h1, storage: vm, what: writes}
  - await: {withheld: {host: h1, storage: vm}, within: 5s}
  - together:
      - cut: {host: h1, planes: [management, storage]}
        as: cut
      - hang: {host: h1, storage: all}
  - ask:
      vm: v1
      lastHost: h1
      destination: h2
      wait: 4s
      for: 1s
      expect: {decision: [REFUSE, PENDING]}
    as: stuck
  - hold: {process: {vm: v1, on: h1}, for: 500ms}
  - ask: {vm: v1, lastHost: h1, destination: h2, requestId: stuck, wait: 20s, until: ALLOW, for: 60s}
    as: gone
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: [time, sibling-ssh, reborn]
  fenced: h1
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  order:
    - h1 has no process of v1
    - answered gone ALLOW
    - h2 started writing v1
  invariants: {I1: ok, I2: ok, I3: ok, I8: ok}
