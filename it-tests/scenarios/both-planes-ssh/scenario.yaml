tier: extended
hosts: 3
storages: 3
settings: {ssh: {early: true}}
vms:
  - {name: v1, on: h1}
steps:
  - together:
      - cut: {host: h1, planes: [management, storage]}
        as: cut
      - hang: {host: h1, storage: all}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: sibling-ssh
  within: {seconds: 5, of: cut}
  rung: sibling-ssh
  fenced: h1
  tokens: 1
  permits: 1
  ssh-siblings: {h1: 1}
  resets: none
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  order: [h1 stopped writing v1, answered ask ALLOW, h2 started writing v1]
  invariants: {I1: ok, I2: ok, I7: ok, I8: ok}
