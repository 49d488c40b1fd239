tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}, {name: restored}]
steps:
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - fail: {host: [h2, h3], storage: vm, path: /v1.raw, error: ENOENT}
  - wait: 5s
  - power-off: h1
  - await-recovery: {vm: v1, is: blocked}
  - virsh: {on: h2, vm: v1, say: "define {here}/repaired.xml"}
  - await: {writing: {vm: restored, on: h2}, within: 45s}
  - virsh: {on: h2, vm: v1, say: domblklist v1 --inactive, mentions: [restored.raw], lacks: [v1.raw]}
expect:
  writers: {v1: [h1], restored: [h2]}
  invariants: {I1: ok, I2: ok}
