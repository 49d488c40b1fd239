tier: extended
version: 77855833
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: stopped, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - qf: vm policy v1 --prefer h3 --spread web
  - start-bare-vm: {vm: stopped, on: h1}
  - await-recovery: {vm: stopped, is: running}
  - upgrade-agent: h1
  - await: {sees: {host: all, of: all}, within: 60s}
  - qf: {say: vm stop stopped, within: 30s}
  - shell: {on: [h2, h3], run: "grep -l COMPLETE /var/lib/quorumfence/vm-catalog/*/vm-*", mentions: [02.json], within: 30s}
  - wait: 3s
  - power-off: h1
  - await: {writing: {vm: v1, on: h3}, within: 60s}
  - upgrade-agent: h2
  - await: {phase: {host: h2, is: JOINED}, within: 60s}
  - upgrade-agent: h3
  - await: {phase: {host: h3, is: JOINED}, within: 60s}
  - stop-coordinator: 1
  - start-coordinator: 1
  - await-recovery: {vm: v1, is: running, on: h3}
  - qf: {say: vm policy v1, mentions: ["prefer [h3]", "spread [web]"]}
  - qf: {say: vm start stopped h2, mentions: [runs on h2], within: 30s}
expect:
  fenced: h1
  self-fenced: none
  resets: none
  writers: {v1: [h1, h3]}
  writing: {v1: h3}
