tier: nightly
hosts: 2
profile: normal
vm-disks: rbd
settings:
  hook: {mode: enforce}
  cephBlocklist:
    cephConf: /etc/quorumfence/client.conf
    keyring: /etc/quorumfence/client.keyring
    hosts:
      - {host: h1, addresses: [10.77.2.1]}
      - {host: h2, addresses: [10.77.2.2]}
vms: [{name: v1, on: h1}]
steps:
  - ceph: [auth, caps, client.quorumfence, mon, allow r]
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 60s}
  - virsh: {on: h2, vm: v1, say: "create {xml}", refused: blocklist-unconfirmed}
  - ask:
      {vm: v1, lastHost: h1, destination: h2, until: REFUSE, for: 90s,
       expect: {decision: REFUSE, reason: blocklist-unconfirmed, mentions: access denied}}
  - await: {alert: {host: h2, code: ceph-blocklist}}
  - ceph: [auth, caps, client.quorumfence, mon, 'allow r, allow command "osd blocklist"']
  - await: {blocklisted: h1}
  - virsh: {on: h2, vm: v1, say: "create {xml}"}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
expect:
  fenced: h1
  writers: {v1: [h1, h2]}
  invariants: {I1: ok}
