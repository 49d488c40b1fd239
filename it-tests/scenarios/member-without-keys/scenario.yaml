tier: nightly
vms: [{name: v1, on: h1}]
steps:
  - qf: {say: status --all, mentions: "Hazelcast members: h1, h2, h3", lacks: as seen by, within: 60s}
  - shell: {on: h1, run: "bash {here}/start-member.sh"}
  - shell: {on: h1, run: "grep 'Members {size:' /var/log/qf/member.log", mentions: "Members {", within: 90s}
  - shell: {on: h1, run: "grep 'Members {size:' /var/log/qf/member.log", mentions: "size:1,", lacks: "size:4,"}
  - shell:
      on: all
      run: grep Hazelcast /var/log/qf/agent.log
      mentions: "connection with 10.77.1.1 refused: it does not use TLS"
  - qf: {say: status --all, mentions: "Hazelcast members: h1, h2, h3", lacks: 10.77.1.1}
  - shell:
      on: h1
      run: |
        ss -Hltnp | grep "pid=$(cat /run/qf-lab/agent.pid)," | awk '{sub(/.*:/, "", $4); print $4}' | sort -u >/run/ports
        test "$(paste -sd' ' /run/ports)" = "5701 7443"
expect:
  fenced: none
  self-fenced: none
  writers: {v1: [h1]}
