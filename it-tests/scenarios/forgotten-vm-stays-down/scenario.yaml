tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - fail: {host: [h2, h3], storage: vm, path: /v1.raw, error: ENOENT}
  - wait: 5s
  - power-off: h1
  - await-recovery: {vm: v1, is: blocked}
  - qf: vm forget v1
  - mend: {host: [h2, h3], storage: vm, path: /v1.raw}
  - hold: {no-process: {vm: v1, on: all}, for: 20s}
expect:
  writers: {v1: [h1]}
  fenced: h1
