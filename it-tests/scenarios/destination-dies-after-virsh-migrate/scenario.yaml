tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: db, on: h1}]
steps:
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 100}
  - await-recovery: {vm: db, is: running}
  - limit-rate: {host: h2, planes: management, mbit: 50}
  - virsh: {on: h1, vm: db, say: "migrate --live --p2p --persistent --undefinesource --unsafe db qemu+tcp://10.77.1.2/system tcp://10.77.1.2"}
    background: true
  - shell: {on: h1, run: throttle.sh switches db}
  # This only holds the moment open: the power fails before the agent on h2 has published the arrival.
  - pause-agent: {host: h2, keep-down: true}
  - await: {no-process: {vm: db, on: h1}, within: 20s}
  - power-off: h2
  - await: {process: {vm: db, on: h1}, within: 60s}
  - await-recovery: {vm: db, is: running, on: h1}
expect:
  resets: none
