tier: nightly
hosts: 2
storages: 3
profile: normal
settings: {hook: {mode: enforce}}
vms: [{name: db, on: h1}]
steps:
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 100}
  - limit-rate: {host: h2, planes: management, mbit: 50}
  - shell: {on: h1, within: 120s, run: "virsh migrate --live --p2p --unsafe db qemu+tcp://10.77.1.2/system tcp://10.77.1.2 || echo failed", mentions: [failed]}
    background: true
  - shell: {on: h1, run: throttle.sh switches db}
  - lose-finish: {vm: db, on: h2, how: reset}
  - qf: {say: status, ends: 2, mentions: [Quorumfence has paused VM db, another copy of it ran on], within: 30s}
  - heal-finish: h2
  - sole-writer: db
  - shell: {on: all, run: "[[ $(virsh domstate db) != paused ]] || virsh destroy db"}
  - qf: {say: status, lacks: [two-writers], within: 20s}
  - sole-writer: db
expect:
  resets: none
