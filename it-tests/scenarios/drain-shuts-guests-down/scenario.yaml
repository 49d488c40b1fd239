tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: moves, uuid: 5f0000b0-0000-4000-8000-000000000001}
  - {name: waits, uuid: 5f0000b0-0000-4000-8000-000000000002}
  - {name: deaf, uuid: 5f0000b0-0000-4000-8000-000000000003}
steps:
  - shell: {on: h1, run: "bash {here}/guests.sh"}
  - await-recovery: {vm: [moves, waits, deaf], is: running, on: h1}
  # With one of two hosts drained, the VMs that run are at risk.
  - qf: vm policy deaf --accept-risk
  - qf: vm policy moves --accept-risk --maintenance restart
  - qf: vm policy waits --maintenance stop --no-restart
  - shell: {on: h1, run: virsh suspend moves}
  - qf: {say: plan --drain h1, mentions: ["1 would migrate, 2 would shut down"], within: 20s}
  - together:
      - qf: {say: host drain h1 --wait 0s, ends: 4}
      - await-recovery: {vm: [moves, waits], is: waiting, mentions: [being shut down]}
  - wait: 1s
  - kill-agent: {host: h1}
  - await-recovery: {vm: [moves, deaf], is: running, on: h2, within: 90s}
  - qf: {say: host drain h1 --wait 30s, mentions: [DRAINED]}
  - shell: {on: h2, run: "dd if=/qf/vm/moves.img iflag=direct skip=1 count=1 | od -An -tu4 -N8 | xargs | grep -x '2 1'", within: 30s}
  - await-recovery: {vm: waits, is: left-alone, mentions: [back in service]}
  - qf: {say: status, mentions: [HEALTHY], within: 15s}
  - qf: {say: host resume h1 --return --wait 50s, mentions: ["RETURNED to h1: deaf", rules a migration out]}
  - virsh: {on: h1, vm: waits, say: domstate waits, mentions: [running]}
  - shell: {on: h1, run: "dd if=/qf/vm/waits.img iflag=direct skip=1 count=1 | od -An -tu4 -N8 | xargs | grep -x '2 1'", within: 30s}
  - qf: {say: vm shutdown moves, mentions: [STOPPED]}
  - shell: {on: h2, run: "dd if=/qf/vm/moves.img iflag=direct skip=1 count=1 | od -An -tu4 -N8 | xargs | grep -x '2 2'", within: 30s}
  - qf: {say: vm shutdown deaf --deadline 12s, ends: 3, mentions: [qf vm stop deaf]}
  - qf: {say: vm shutdown --force deaf, mentions: [STOPPED]}
  - hold: {no-process: {vm: [moves, deaf], on: [h1, h2]}, for: 8s}
  - qf: vm start moves h1
  - qf: vm start deaf h1
  - qf: vm policy deaf --maintenance restart
  - qf: {say: host drain h1 --wait 5s, ends: 4}
  - shell: {on: h1, run: virsh destroy deaf}
  - await-recovery: {vm: [moves, deaf], is: running, on: h2}
  - qf: vm retry waits
  - await-recovery: {vm: waits, is: running, on: h2}
expect:
  resets: none
