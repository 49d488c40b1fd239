tier: nightly
version: 6c12e481
hosts: 3
storages: 3
profile: normal
vms: [{name: v2, on: h2}, {name: v3, on: h3}]
steps:
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}
  - await: {armed: h2, within: 60s}
  - kill-agent: {host: h2, keep-down: true}
  - hold: {writing: {vm: v2, on: h2}, for: 20s}
  - start-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}

  - stop-sshd: [h2, h3]
  - together: [cut: h3, hang: {host: h3, storage: [s1, s2, s3]}]
  - await: {claim: {suspect: h3, stage: CLAIMED}, within: 20s}
  - downgrade-agent: {host: h2, after: 2s}
  - ask: {vm: v3, lastHost: h3, destination: h1, until: ALLOW, for: 90s}
  - await: {writing: {vm: v3, on: h1}, within: 60s}
  - hold: {writing: {vm: v2, on: h2}, for: 3s}

  - heal: h3
  - mend: {host: h3, storage: [s1, s2, s3]}
    may-fail: true
  - await: {phase: {host: h3, is: JOINED}, within: 90s}
  - kill-agent: {host: h2, keep-down: true}
    as: last
  - await: {reset: h2, within: 25s}
expect:
  writers: {v2: [h2], v3: [h3, h1]}
  invariants: {I1: ok, I2: ok, I4: ok}
