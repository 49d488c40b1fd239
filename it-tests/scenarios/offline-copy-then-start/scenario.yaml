tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: db, xml: db.xml}
steps:
  - virsh: {on: h1, vm: db, say: "define {here}/db.xml"}
  - virsh: {on: h1, vm: db, say: start db}
  - await: {writing: {vm: db, on: h1}, within: 90s}
  - await-recovery: {vm: db, is: running, on: h1, within: 60s}
  - shell: {on: h1, run: "virsh migrate --offline --persistent db qemu+tcp://10.77.1.2/system"}
  - virsh: {on: h2, vm: db, say: start db, refused: does not start here}
  - hold: {no-process: {vm: db, on: h2}, for: 1s}
expect:
  writers: {db: [h1]}
  invariants: {I1: ok}
