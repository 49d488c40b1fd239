tier: nightly
hosts: 2
storages: 3
profile: normal
settings: {mode: shadow}
steps:
  - wait: 5s
  # The keeper's flags: DISARM 2, LEADS 16, IDLE 32 and LOWERS 64, without SPARE 128.
  - shell: {on: h2, run: "echo flags=$(od -An -t d8 -j 96 -N 8 /run/quorumfence/keeper | xargs).", mentions: ["flags=114."]}
  - shell: {on: h2, run: "setsid qf-agent doctor --test-watchdog h2 </dev/null >/qf/vm/test.log 2>&1 &"}
  - await: {reset: h2, within: 40s}
expect:
  resets: h2
