tier: extended
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - together:
      - cut: {host: h1, planes: all}
        as: cut
      - hang: {host: h1, storage: all}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 25s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  within: {seconds: 15, of: cut}
  rung: time
  fenced: h1
  self-fenced: h1
  acted: {host: h1, late: 1s} # the act deadline of profile fast
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  order:
    - h1 stopped writing v1
    - h1 has no process of v1
    - answered ask ALLOW
    - h2 started writing v1
  invariants: {I1: ok, I2: ok, I3: ok, I7: ok, I8: ok}
