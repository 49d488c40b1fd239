tier: nightly
hosts: 2
storages: 1
profile: normal
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - await: {armed: [h1, h2], within: 60s}
  - hang: {host: h2, storage: s1}
  - shell:
      on: h1
      run: |
        old=$(cat /run/qf-lab/agent.pid)
        page=$(stat -c %i /run/quorumfence/stand-in)
        kill -KILL "$old"
        for _ in $(seq 600); do
          new=$(awk -v file=":$page$" -v old="$old" '$6 ~ file && $7 == 0 && $5 != old {print $5}' /proc/locks)
          [ -z "$new" ] || break
          sleep 0.1
        done
        kill -STOP "$new"
        echo "$new" >/run/starved
  - hold: {writing: {vm: v1, on: h1}, for: 12s}
  - continue-agent: h1
  - await: {agent-answers: h1, within: 60s}
  - pause-agent: h1
  - hold: {writing: {vm: v1, on: h1}, for: 14s}
  - continue-agent: h1
  - mend: {host: h2, storage: s1}
  - await: {sees: {host: all, of: all}, within: 60s}
  - hold: {writing: {vm: v1, on: h1}, for: 5s}
  - shell: {on: h1, run: 'test "$(cat /run/starved)" = "$(cat /run/qf-lab/agent.pid)"'}
expect:
  writers: {v1: [h1], v2: [h2]}
  writing: {v1: h1, v2: h2}
  fenced: none
  self-fenced: none
  resets: none
  invariants: {I1: ok, I5: ok}
