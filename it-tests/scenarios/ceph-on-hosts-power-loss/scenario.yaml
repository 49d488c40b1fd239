tier: nightly
ceph: hosts
storages: [{id: s1, kind: rados}]
profile: normal
vm-disks: rbd-locked
recovery: restart
settings:
  hook: {mode: enforce}
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - vm-metadata: {vm: v1, on: h1, policy: "hosts='h1 h3'"}
  - await-recovery: {vm: v1, mentions: [h3]}
  - wait: 3s
  - power-off: h1
  - await: {not-writing: {vm: v2, on: h2}}
  - await: {suspects: {host: h2, of: h1}, within: 70s}
  - await: {writing: {vm: v2, on: h2}, within: 70s} # h2 can suspect h1 before Ceph accepts writes again
  - await: {process: {vm: v1, on: h3}, within: 4s}
  - await: {writing: {vm: v1, on: h3}, within: 20s}
  - shell: {on: h3, run: "grep -q 'took the lock of image rbd/v1' /var/log/qf/agent.log"}
  - await: {writing: {vm: v2, on: h2}}
expect:
  fenced: h1
  self-fenced: none
  new-writers: {vm: v1, of: power-off, count: 1}
  invariants: {I1: ok}
