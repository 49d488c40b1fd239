tier: nightly
hosts: 3
storages: 3
settings: {ssh: {early: true}}
vms:
  - {name: v1, on: h1}
  - {name: v2, on: h1}
steps:
  - vm-class: {vm: v2, by: h2, is: ignore}
  - wait: 3s
  - fence-helper: {host: h1, is: missing}
  - together:
      - cut: {host: h1, planes: [management, storage]}
        as: cut
      - hang: {host: h1, storage: all}
  - await: {claim: {suspect: h1, stage: CLAIMED}, within: 10s}
  - hold: {process: {vm: v1, on: h1}, for: 1s}
  - shell: {on: h1, run: "timeout 10 sh -c 'until [ -e /run/helper-missed ]; do sleep 0.05; done'"}
  - fence-helper: {host: h1, is: refusing}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  within: {seconds: 15, of: cut}
  rung: time
  fenced: h1
  tokens: 1
  permits: 1
  ssh-siblings: {h1: 1}
  ssh-said: {h1: [ambiguous no fence helper there, ambiguous not the helper's request line]}
  writers: {v1: [h1, h2], v2: [h1]}
  writing: {v1: h2}
  order: [h1 stopped writing v1, answered ask ALLOW, h2 started writing v1]
  invariants: {I1: ok, I2: ok, I7: ok, I8: ok}
