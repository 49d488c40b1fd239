tier: nightly
coordinators: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
steps:
  - link-coordinator: 1
  - link-coordinator: 2
  - start-bare-vm: {vm: web, on: h1}
  - qf: {say: explain vm web, mentions: [is running on h1], within: 60s}
  - qf: {say: explain vm web, coordinator: 2, mentions: [is running on h1], within: 60s}
  - await-recovery: {vm: web, is: running}
  - qf: {say: vm stop web --by alice --why patching}
  - qf: {say: vm start web h2 --by bob, coordinator: 2, mentions: [runs on h2]}
  - qf: {say: vm migrate web h3 --why cooling}
  # The VM has no guest that could answer.
  - qf: {say: vm shutdown web --deadline 2s, coordinator: 2, ends: 3}
  - qf: {say: vm stop web, coordinator: 2}
  # The start has to wait until h3 is fenced.
  - qf: {say: explain vm web, mentions: [It was stopped on h3], within: 30s}
  - power-off: h3
  - qf: {say: vm start web h1 --by dave --wait 1s, coordinator: 2, ends: 4}
  - stop-coordinator: 2
  - await: {no-process: {vm: web, on: [h1, h2]}, within: 1s}
  - await-recovery: {vm: web, is: running, on: h1, within: 90s}
  - start-coordinator: 2
  - qf: {say: explain vm web, coordinator: 2, mentions: [is running on h1], within: 60s}
  - shell: {on: h1, run: virsh -q destroy web}
  - same-history:
      vm: web
      kinds: [requested, vm-stopped, requested, vm-moved, requested, vm-moved, requested, request-failed,
              requested, vm-stopped, requested, vm-moved, vm-stopped]
  - qf: {say: explain vm web, coordinator: 2, mentions: [alice, patching, bob, cooling, dave], lacks: [without a shutdown]}
expect:
  fenced: h3
