tier: nightly
profile: normal
version: 6c12e481
vms: [{name: v1, on: h1}]
steps:
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - upgrade-agent: h3
  - await: {sees: {host: all, of: all}, within: 60s}
  - stop-coordinator: 1
  - start-coordinator: 1
  - qf: {say: status --all, mentions: "Hazelcast members: h1, h3 (as seen by h1, h3)", within: 90s}
  - shell: {on: all, run: wc -l </var/log/qf/agent.log >/run/lines-before}
  - wait: 45s
  - shell:
      on: all
      run: |
        tail -n +$(($(cat /run/lines-before) + 1)) /var/log/qf/agent.log | tee /run/lines
        test "$(wc -l </run/lines)" -le 8
      lacks: [ProtocolException, ERROR, alert]
  - await: {armed: h1}
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h3, wait: 40s}
  - await: {writing: {vm: v1, on: h3}, within: 30s}
expect:
  decision: ALLOW
  reason: time
  within: {seconds: 30, of: power-off}
  fenced: h1
  self-fenced: none
  tokens: 1
  writers: {v1: [h1, h3]}
  invariants: {I1: ok, I2: ok, I7: ok}
