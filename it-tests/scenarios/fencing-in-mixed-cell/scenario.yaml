tier: nightly
version: 77855833
hosts: 3
storages: 3
profile: normal
settings: {hook: {mode: enforce, deadline: 10s}, storm: {limit: 2}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - await: {armed: h1, within: 60s}
  - hold: {process: {vm: v1, on: h1}, for: 12s}

  # Old agents fence a new one.
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h3, until: ALLOW, for: 90s}
  - await: {writing: {vm: v1, on: h3}, within: 60s}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - upgrade-agent: h3
  - await: {sees: {host: all, of: all}, within: 60s}
  - await: {armed: h3, within: 60s}

  # New agents fence an old one, and it rejoins on the record that they wrote.
  - power-off: h2
  - ask: {vm: v2, lastHost: h2, destination: h1, until: ALLOW, for: 90s}
  - await: {writing: {vm: v2, on: h1}, within: 60s}
  - power-on: h2
  - await: {phase: {host: h2, is: JOINED}, within: 90s}
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}

  - stop-coordinator: 1
  - start-coordinator: 1
  - ask: {vm: v1, lastHost: h3, destination: h2, until: REFUSE, for: 60s}
expect:
  decision: REFUSE
  allowed: 2
  fenced: [h1, h2]
  self-fenced: none
  resets: none
  writers: {v1: [h1, h3], v2: [h2, h1]}
  writing: {v1: h3, v2: h1}
  invariants: {I1: ok, I2: ok, I4: ok}
