tier: nightly
hosts: 2
storages: 1
profile: normal
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await: {armed: [h1, h2], within: 60s}
  - hang: {host: h1, storage: journal}
  - await: {withheld: {host: h1, storage: journal}, within: 20s}
  - shell:
      on: h1
      run: |
        pid=$(cat /run/qf-lab/agent.pid)
        kill -KILL "$pid"
        sleep 3
        grep -q "POSIX.* $pid .*:$(stat -c %i /run/quorumfence/stand-in) " /proc/locks
  - pause-agent: h2
  - hold: {writing: {vm: v1, on: h1}, for: 25s}
  - mend: {host: h1, storage: journal}
  - await: {agent-answers: all, within: 90s}
  - await: {sees: {host: all, of: all}, within: 60s}
expect:
  writers: {v1: [h1], v2: [h2]}
  writing: {v1: h1, v2: h2}
  fenced: none
  self-fenced: none
  resets: none
  invariants: {I1: ok, I5: ok}
