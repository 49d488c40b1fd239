tier: nightly
hosts: 3
storages: 3
vms:
  - {name: v1, on: h1}
steps:
  - hang: {host: h1, storage: s2}
  - await: {withheld: {host: h1, storage: s2}, within: 5s}
  - wait: 2s
  - kill-agent: h1
  - await: {phase: {host: h1, is: JOINED}}
  - hold: {writing: {vm: v1, on: h1}, for: 8s}
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 2s}
  - release: {host: h1, storage: s2}
  - await: {sees: {host: all, of: all}}
expect:
  decision: REFUSE
  fenced: none
  self-fenced: none
  resets: none
  renewed: {host: h1, of: kill-agent, seconds: 6} # by the new agent; until then the stand-in keeps the lease
  writers: {v1: [h1]}
  writing: {v1: h1}
  invariants: {I1: ok, I5: ok, I8: ok}
