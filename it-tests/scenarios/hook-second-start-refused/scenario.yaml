tier: extended
hosts: 3
storages: 1
settings: {hook: {mode: enforce, deadline: 4s}}
vms:
  - {name: v1, on: h1}
  - {name: v2}
steps:
  - virsh: {on: h2, vm: v1, say: "create {xml}", refused: "vm-seen-elsewhere"}
  - together:
      - virsh: {on: h2, vm: v2, say: "create {xml}", may-be-refused: true}
      - virsh: {on: h3, vm: v2, say: "create {xml}", may-be-refused: true}
  - hold: {writing: {vm: v1, on: h1}, for: 3s}
  - ask: {vm: v2, lastHost: h1, destination: h1, wait: 1s, start: false, expect: REFUSE}
  - power-off: h1
  - virsh: {on: h2, vm: v1, say: "create {xml}", refused: "vm-seen-elsewhere"}
  - hold: {no-process: {vm: v1, on: h2}, for: 2s}
expect:
  decision: REFUSE
  writers: {v1: [h1]}
  invariants: {I1: ok, I4: ok, I8: ok}
