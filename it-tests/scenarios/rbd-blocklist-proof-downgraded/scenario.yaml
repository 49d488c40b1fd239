tier: nightly
version: fe2305f0
profile: normal
vm-disks: rbd-locked
settings:
  hook: {mode: enforce}
  cephBlocklist:
    cephConf: /etc/quorumfence/client.conf
    keyring: /etc/quorumfence/client.keyring
    hosts:
      - {host: h1, addresses: [10.77.2.1]}
      - {host: h2, addresses: [10.77.2.2]}
      - {host: h3, addresses: [10.77.2.3]}
vms: [{name: v1, on: h1}]
steps:
  - upgrade-agent: h1
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}
  - upgrade-agent: h3
  - await: {sees: {host: all, of: all}, within: 60s}
  - wait: 10s
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 19s}
  - downgrade-agent: h3
  - await: {sees: {host: h3, of: h2}, within: 60s}
  - ask: {vm: v1, lastHost: h1, destination: h3, until: ALLOW, for: 40s}
  - await: {writing: {vm: v1, on: h3}, within: 60s}
expect:
  fenced: h1
  self-fenced: none
  writers: {v1: [h1, h3]}
  invariants: {I1: ok}
