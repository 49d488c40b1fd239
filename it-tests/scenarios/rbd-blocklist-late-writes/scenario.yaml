tier: nightly
hosts: 2
storages: [{id: s1, kind: rados}]
profile: normal
vm-disks: rbd
settings:
  watchdog: {kind: none}
  selfFence: {standIn: "off"}
  cephBlocklist:
    cephConf: /etc/quorumfence/client.conf
    keyring: /etc/quorumfence/client.keyring
    hosts:
      - {host: h1, addresses: [10.77.2.1]}
      - {host: h2, addresses: [10.77.2.2]}
vms: [{name: v1, on: h1}, {name: v2}]
steps:
  - stop-sshd: h1
  - kill-agent: {host: h1, keep-down: true}
  - await: {suspects: {host: h2, of: h1}}
  - wait: 12s
  - await: {writing: {vm: v1, on: h1}}
  - confirm-dead: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: 60s}
    as: failover
  - await: {blocklisted: h1, within: 5s}
  - await: {writing: {vm: v1, on: h2}, within: 60s}
  - await: {process: {vm: v1, on: h1}}
  - hold: {not-writing: {vm: v1, on: h1}, for: 5s}
  - power-cycle: h1
  - start-agent: h1
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - await: {not-blocklisted: h1}
  - wait: 15s
  - ask: {vm: v2, lastHost: h2, destination: h1, until: ALLOW, for: 60s}
  - await: {writing: {vm: v2, on: h1}, within: 60s}
expect:
  fenced: h1
  writers: {v1: [h1, h2], v2: [h1]}
  order: [confirm-dead, h1 stopped writing v1, answered failover ALLOW, h2 started writing v1]
  invariants: {I1: violated}
