tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: v2}
steps:
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - virsh: {on: h1, vm: v1, say: "autostart v1"}
  - await-recovery: {vm: v1, is: running}
  - qf: vm policy v1 --hosts h1,h2
  - wait: 5s
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - virsh: {on: h2, vm: v1, say: "destroy v1"}
  - virsh: {on: h2, vm: v1, say: "detach-disk v1 vda --config"}
  - virsh: {on: h2, vm: v1, say: "attach-disk v1 /qf/vm/v2.raw vda --config --sourcetype file --subdriver raw --cache none --mode shareable"}
  - wait: 3s
  - power-on: h1
  # Under systemd the agent starts before libvirtd, so the hook can ask it about the autostart.
  - wait: 250ms
  - hang-libvirtd: h1
  - await: {agent-answers: h1, within: 12s}
  - continue-libvirtd: h1
  - await: {phase: {host: h1, is: JOINED}, within: 30s}
  - virsh: {on: h1, vm: v1, say: "list --all", lacks: [v1], within: 30s}
  - shell: {on: h1, run: "grep -rl /qf/vm/v1.raw /var/lib/quorumfence/vm-catalog/*/backup/"}
  - virsh: {on: h1, vm: v1, say: "start v1", refused: failed to get domain}
  - virsh: {on: h2, vm: v1, say: "domblklist v1", mentions: [v2.raw], lacks: [v1.raw]}
  - hold: {no-process: {vm: v1, on: all}, for: 5s}
expect:
  writers: {v1: [h1, h2]}
  writing: {v1: nobody}
