tier: nightly
hosts: 2
storages: 3
profile: normal
settings: {mode: shadow}
steps:
  - wait: 5s
  - shell: {on: h2, run: "expr $(od -An -t d8 -j 96 -N 8 /run/quorumfence/keeper) % 64", mentions: ["50"]}
  - shell: {on: h2, run: "setsid qf-agent doctor --test-watchdog h2 </dev/null >/qf/vm/test.log 2>&1 &"}
  - await: {reset: h2, within: 40s}
expect:
  resets: h2
