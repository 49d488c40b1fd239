tier: nightly
version: "9a985148"
hosts: 2
storages: 1
profile: normal
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await: {armed: [h1, h2], within: 60s}
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 90s}
  - await: {armed: h1, within: 60s}
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
  - hang: {host: all, storage: s1}
  - shell: {on: h1, run: cp /run/qf-lab/agent.pid /run/stalled}
  - pause-agent: h1
  - hold: {writing: {vm: v2, on: h2}, for: 14s}
  - continue-agent: h1
  - hold: {writing: {vm: v1, on: h1}, for: 14s}
  - shell: {on: h1, run: cmp /run/qf-lab/agent.pid /run/stalled}
  - mend: {host: all, storage: s1}
expect:
  writers: {v1: [h1], v2: [h2]}
  writing: {v1: h1, v2: h2}
  fenced: none
  self-fenced: none
  resets: none
  invariants: {I1: ok, I5: ok}
