tier: nightly
version: fe2305f0
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: up, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: stopped, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: template, uuid: fe000000-0000-4000-8000-000000000003}
steps:
  - start-bare-vm: {vm: [up, stopped], on: h1}
  - await-recovery: {vm: [up, stopped], is: running}
  - shell: {on: h1, run: virsh -q destroy stopped; virsh -q define <(bare-xml.sh template 3)}
  - upgrade-agent: {host: h1}
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - upgrade-agent: {host: h2}
  - await: {phase: {host: h2, is: JOINED}, within: 60s}
  - shell: {on: h2, run: "grep -l COMPLETE /var/lib/quorumfence/vm-catalog/*/vm-*", mentions: [02.json, 03.json], within: 30s}
  - power-off: h1
  - await-recovery: {vm: up, is: running, on: [h2, h3]}
  - hold: {no-process: {vm: [stopped, template], on: [h2, h3]}, for: 3s}
  - stop-coordinator: 1
  - start-coordinator: 1
  - await-recovery: {vm: up, is: running}
  - qf: {say: vm start stopped h3, ends: 3, mentions: [h3 has an older agent]}
  - qf: {say: vm start stopped, mentions: [runs on h2]}
expect:
  fenced: h1
