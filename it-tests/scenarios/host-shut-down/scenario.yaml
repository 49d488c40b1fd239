tier: nightly
hosts: 3
settings: {hook: {mode: enforce, deadline: 4s}, storm: {limit: 1}}
vms:
  - {name: v1, on: h1}
steps:
  - shut-down: h3
  - wait: 5s
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 25s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - power-on: h3
  - await: {phase: {host: h3, is: JOINED}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  within: {seconds: 15, of: power-off}
  fenced: [h1, h3]
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok, I4: ok, I5: ok, I6: ok, I8: ok}
