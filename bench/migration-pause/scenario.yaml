# The guest's pause in a migration, with the agent of 0.6.0 and with today's. See ../README.md.
tier: nightly
hosts: 2
storages: 3
profile: normal
version: 77855833
recovery: {mode: restart, migrationTransport: tls, returnVms: never}
settings: {hook: {mode: enforce}}
vms: [{name: db, on: h1}]
steps:
  - shell: {on: h1, run: migration-tls.sh}
  - shell: {on: h2, run: migration-tls.sh}
  - kill-libvirtd: all
  - start-libvirtd: all
  - shell: {on: h1, run: "virsh -c qemu+tls://10.77.1.2/system list", within: 30s}
  - shell: {on: all, run: "bash {here}/pauses.sh record"}
  - await-recovery: {vm: db, is: running, on: h1}
  # Migrations 1 to 10 are those of 0.6.0.
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - qf: {say: vm migrate db h2, within: 20s}
  - qf: {say: vm migrate db h1, within: 20s}
  - shell: {on: h1, run: "bash {here}/pauses.sh print"}
  - sole-writer: {vm: db, on: h1}
expect:
  resets: none
