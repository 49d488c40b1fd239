tier: nightly
hosts: 3
storages: 3
profile: normal
recovery: {mode: restart, migrationUnsafe: true}
settings: {hook: {mode: enforce}}
vms: [{name: v1, xml: v1.xml}, {name: v2, on: h2}]
steps:
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: start v1}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
  - shell: {on: h1, run: "kill $(sed s/reader=// /run/quorumfence/late/*.cached)"}
  - shell: {on: h1, run: "test -e /proc/$(sed s/reader=// /run/quorumfence/late/*.cached)/exe", within: 10s}
  - qf: {say: status, within: 30s}
  - virsh: {on: h1, vm: v1, say: "destroy v1"}
  - virsh: {on: h1, vm: v1, say: start v1}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: vm policy v1 --hosts h1,h2
  - qf: vm migrate v1 h2
  - await-recovery: {vm: v1, is: running, on: h2}
  - shell: {on: h1, run: "test -z \"$(ls /run/quorumfence/late)\"", within: 10s}
  - shell: {on: h2, run: "grep reader /run/quorumfence/late/*.cached", within: 10s}
  - wait: 3s
  - kill-agent: {host: h2, keep-down: true}
  - fail: {host: h2, storage: vm, path: /v1.raw, error: EIO}
  - stop-vm: {vm: v1, on: h2, how: kill}
  - start-agent: h2
  - await: {phase: {host: h2, is: JOINED}}
  - hold: {no-process: {vm: v1, on: h1}, for: 20s}
  - mend: {host: h2, storage: vm, path: /v1.raw}
  - await-recovery: {vm: v1, is: running, within: 60s}
expect:
  resets: none
  invariants: {I1: ok, I2: ok}
