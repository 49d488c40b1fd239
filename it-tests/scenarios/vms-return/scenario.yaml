tier: nightly
recovery: {mode: restart, returnVms: maintenance, migrateAtShutdown: true}
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: v2, on: h1}
steps:
  - virsh: {on: h1, vm: v2, say: "define {xml}"}
  - qf: {say: "host drain h1", mentions: [DRAINED]}
  - qf: {say: "host resume h1", mentions: [RETURNED to h1, v1, v2]}
  - wait: 3s
  - shell: # an unchanged VM arrives without a new stamp, which is a multiple of 4096
      on: h1
      run: cat /var/lib/quorumfence/vm-catalog/*/vm-*.json | jq -sc '[.[].vms[].entry.run % 4096]' | tee /dev/stderr | grep -qxF '[2,2]'
  - shut-down: h1
  # A guest that migrates goes on writing under the name of the host on which it booted.
  - hold: {writing: {vm: v1, on: h1}, for: 4s}
  - power-on: h1
  - await: {process: {vm: v1, on: h1}, within: 90s}
  - qf: host return h1
  - qf: host drain h3
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - await-recovery: {vm: v2, is: running, on: h2}
  - qf: host resume h3
  - qf: {say: "vm migrate v2", mentions: ["MIGRATED: VM v2 is on h3"]}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - qf: {say: "host return h1", mentions: ["RETURNED to h1: v1"]}
  - await-recovery: {vm: v2, is: running, on: h3}
  - virsh: {on: h3, vm: v2, say: "undefine v2"}
expect:
  writing: {v1: h2}
  invariants: {I1: ok, I2: ok}
