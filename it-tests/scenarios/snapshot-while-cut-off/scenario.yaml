tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1, xml: v1.xml}, {name: v2, on: h1}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: start v1}
  - await: {writing: {vm: v1, on: h1}}
  - await-recovery: {vm: v1, is: running, on: h1}
  - wait: 5s
  - cut: h1
  - shell:
      on: h1
      run: |
        mkdir /qf/vm/overlays
        virsh snapshot-create-as v1 s1 --disk-only --diskspec vda,file=/qf/vm/overlays/top.qcow2
  - wait: 4s
  - power-off: h1
  - await-recovery: {vm: v1, is: held, mentions: [catalog-behind]}
  - await: {writing: {vm: v2, on: h2}}
  - hold: {no-process: {vm: v1, on: all}, for: 5s}
expect:
  writers: {v1: [h1], v2: [h1, h2]}
  fenced: h1
