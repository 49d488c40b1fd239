tier: nightly
hosts: 3
storages: 3
profile: patient
settings: {ssh: {early: true}}
vms:
  - {name: v1, on: h1}
steps:
  - fence-helper: {host: h1, is: killed}
  - together:
      - cut: {host: h1, planes: [management, storage]}
        as: cut
      - hang: {host: h1, storage: all}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
expect:
  decision: ALLOW
  reason: sibling-ssh
  rung: sibling-ssh
  fenced: h1
  tokens: 1
  permits: 1
  resets: none
  ssh-said: {h1: [ambiguous the command was killed, confirmed-dead]}
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  order: [h1 stopped writing v1, answered ask ALLOW, h2 started writing v1]
  invariants: {I1: ok, I2: ok, I8: ok}
