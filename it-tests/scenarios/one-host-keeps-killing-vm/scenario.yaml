tier: nightly
hosts: 2
profile: fast
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true}
settings: {hook: {mode: enforce}}
vms:
  - {name: db, uuid: fe000000-0000-4000-8000-000000000001}
steps:
  - start-bare-vm: {vm: db, on: h1}
  - await-recovery: {vm: [db], is: running}
  - shell:
      on: h1
      run: |
        while sleep 0.3; do
          if virsh domstate db | grep -q running; then sleep 2; kill -KILL "$(cat /run/libvirt/qemu/db.pid)" || true; fi
        done </dev/null >/dev/null 2>&1 &
  - await-recovery: {vm: db, is: running, on: h2, within: 35s}
expect:
  resets: none
