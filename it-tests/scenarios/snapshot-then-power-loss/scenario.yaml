tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}]
steps:
  - qf: host drain h3
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "start v1"}
  - await: {writing: {vm: v1, on: h1}, within: 30s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - virsh: {on: h1, vm: v1, say: "snapshot-create-as v1 s1 --disk-only"}
  - power-off: h1
  - hold: {not-writing: {vm: v1, on: h2}, for: 30s}
  - await-recovery: {vm: v1, is: [running, held]}
  - shell:
      on: h2
      run: if virsh list --name | grep -x v1; then virsh domblklist v1 | grep /qf/vm/v1.s1; fi
expect:
  writers: {v1: [h1]}
  resets: none
