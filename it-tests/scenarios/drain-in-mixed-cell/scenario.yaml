tier: extended
hosts: 2
profile: normal
version: 77855833
recovery: {mode: restart, migrationTransport: tls, returnVms: never}
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - shell: {on: h1, run: migration-tls.sh}
  - shell: {on: h2, run: migration-tls.sh}
  - kill-libvirtd: all
  - start-libvirtd: all
  - shell: {on: h1, run: "virsh -c qemu+tls://10.77.1.2/system list", within: 30s}
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - virsh: {on: h1, vm: v1, say: migrate-setspeed v1 2}
  - qf: {say: host drain h1 --wait 1s, ends: 4, within: 20s}
  - await-recovery: {vm: v1, is: migrating, on: h1}
  - shell: {on: h1, run: virsh domjobinfo v1, mentions: [Memory remaining], within: 30s}
  - virsh: {on: h1, vm: v1, say: domjobabort v1}
  - await-recovery: {vm: v1, is: blocked, on: h1, mentions: [aborted by an operator]}
  - hold: {no-process: {vm: v1, on: h2}, for: 8s}
  - virsh: {on: h1, vm: v1, say: migrate-setspeed v1 1000}
  - qf: {say: host drain h1, mentions: [DRAINED]}
  - qf: host resume h1
  - stop-coordinator: 1
  - start-coordinator: 1
  - await-recovery: {vm: v1, is: running, on: h2}
  - qf: {say: host drain h2, mentions: [DRAINED], within: 20s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - await: {writing: {vm: v1, on: h1}}
expect:
  resets: none
  self-fenced: none
