tier: nightly
hosts: 3
storages: 3
profile: normal
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await: {armed: [h1, h2], within: 30s}
  - hang: {host: all, storage: [s1, s2, s3]}
  - pause-agent: {host: all, keep-down: true}
    as: paused
  - hold: {writing: {vm: v1, on: h1}, for: 30s}
  - start-agent: all
  - await: {agent-answers: all, within: 60s}
  - kill-agent: all
  - hold: {agent-silent: all, for: 300ms}
  - await: {agent-answers: all, within: 60s}
  - kill-agent: all
  - hold: {agent-silent: all, for: 300ms}
  - await: {agent-answers: all, within: 60s}
  - mend: {host: all, storage: [s1, s2, s3]}
  - await: {sees: {host: all, of: all}, within: 60s}
  - hold: {writing: {vm: v2, on: h2}, for: 10s}
expect:
  writers: {v1: [h1], v2: [h2]}
  new-writers: {vm: v1, of: paused, count: 0}
  fenced: none
  self-fenced: none
  resets: none
  invariants: {I1: ok, I5: ok}
