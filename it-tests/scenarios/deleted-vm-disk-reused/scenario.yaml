tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
  - {name: v2}
steps:
  - virsh: {on: h1, vm: v1, say: "define {xml}"}
  - await-recovery: {vm: v1, is: running}
  - fail: {host: all, storage: vm, path: /v1.raw, error: ENOENT}
  - wait: 6s
  - stop-vm: {vm: v1, on: h1, how: kill}
  - await-recovery: {vm: v1, is: blocked, mentions: [not see path], within: 20s}
  - virsh: {on: h1, vm: v1, say: "undefine v1"}
  - virsh: {on: h2, vm: v2, say: "define {xml}"}
  - virsh: {on: h2, vm: v2, say: "detach-disk v2 vda --config"}
  - virsh: {on: h2, vm: v2, say: "attach-disk v2 /qf/vm/v1.raw vda --config --sourcetype file --subdriver raw --cache none --mode shareable"}
  - wait: 6s
  - mend: {host: all, storage: vm, path: /v1.raw}
  - virsh: {on: h2, vm: v2, say: "start v2"}
  # v2's guest writes the disk that was v1's.
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - hold: {no-process: {vm: v1, on: all}, for: 14s}
  - virsh: {on: h1, vm: v1, say: "list --all", lacks: [v1]}
expect:
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  invariants: {I1: ok}
