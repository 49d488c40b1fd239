tier: nightly
recovery: manual
settings: {hook: {mode: enforce}}
vms: [{name: win, xml: win.xml}]
steps:
  - shell: {on: all, run: virsh -q pool-create-as shared dir --target /qf/vm/pool --build}
  - virsh: {on: h1, vm: win, say: vol-create-as shared win.qcow2 1M --format qcow2}
  - virsh: {on: h1, vm: win, say: "define {here}/win.xml"}
  - virsh: {on: h1, vm: win, say: start win}
  - shell: {on: h1, run: "vm-facts.sh record win; virsh dumpxml --migratable win | grep '<cpu'", mentions: [endorsement key]}
  - await-recovery: {vm: win, is: running, on: h1}
  - wait: 3s
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 45s}
  - shell: {on: h2, run: "virsh -q pool-refresh shared; virsh -q define {here}/win.xml; virsh -q start win; vm-facts.sh check win"}
  - await-recovery: {vm: win, is: running, on: h2}
  - qf: {say: host drain h2 --wait 60s, mentions: [DRAINED]}
  - shell: {on: h3, run: vm-facts.sh check win}
expect:
  fenced: h1
