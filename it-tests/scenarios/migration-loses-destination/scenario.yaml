tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: {mode: restart, migrationTransport: tls}
settings: {hook: {mode: enforce}}
vms: [{name: db, on: h1}]
steps:
  - shell: {on: h1, run: migration-tls.sh}
  - shell: {on: h2, run: migration-tls.sh}
  - kill-libvirtd: [h1, h2]
  - start-libvirtd: [h1, h2]
  - dirty-memory: {vm: db, mib: 32, mib-per-second: 1600}
  - virsh: {on: h1, vm: db, say: migrate-setspeed db 12}
  - await-recovery: {vm: db, is: running}
  - qf: {say: host drain h1 --wait 1s, ends: 4}
  - shell: {on: h1, run: throttle.sh reaches db 20}
  - power-off: h2
  - shell: {on: h1, run: throttle.sh lifted db, within: 55s}
  - await: {writing: {vm: db, on: h1}}
expect:
  self-fenced: none
