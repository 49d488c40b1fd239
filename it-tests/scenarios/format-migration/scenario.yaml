tier: nightly
version: 77855833
storage-format: 1
hosts: 3
storages: 3
profile: normal
settings: {hook: {mode: enforce, deadline: 10s}}
vms: [{name: v1, on: h1}, {name: v2}]
steps:
  - upgrade-agent: all
  - await: {sees: {host: all, of: all}, within: 90s}
  - wait: 3s

  - fail: {host: h3, storage: s2, error: EIO, what: writes}
  - migrate-storages: {on: h3, refused: "storage s2"}
  - mend: {host: h3, storage: s2}
  - virsh: {on: h2, vm: v2, say: "create {xml}"}
  - migrate-storages: h3

  - virsh: {on: h3, vm: v1, say: "create {xml}", refused: "vm-seen-elsewhere"}
  - await: {writing: {vm: v1, on: h1}, within: 10s}
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h3, until: ALLOW, for: 90s}
  - await: {writing: {vm: v1, on: h3}, within: 60s}
expect:
  decision: ALLOW
  fenced: h1
  self-fenced: none
  resets: none
  writers: {v1: [h1, h3], v2: [h2]}
  writing: {v1: h3, v2: h2}
  invariants: {I1: ok, I2: ok, I4: ok}
