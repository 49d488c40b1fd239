tier: nightly
ceph: hosts
storages: [{id: s1, kind: rados}]
profile: normal
vm-disks: rbd-locked
recovery: restart
settings:
  hook: {mode: enforce}
  power:
    hosts:
      - host: h1
        levels:
          - devices:
              - agent: fence_ipmilan
                passwordFile: /etc/quorumfence/bmc
                parameters: {ip: 10.77.1.240, ipport: "9001", username: fence, lanplus: "1", cipher: "3"}
  cephBlocklist:
    cephConf: /etc/quorumfence/client.conf
    keyring: /etc/quorumfence/client.keyring
    hosts:
      - {host: h1, addresses: [10.77.2.1]}
      - {host: h2, addresses: [10.77.2.2]}
      - {host: h3, addresses: [10.77.2.3]}
    markOsdsDown: true
vms: [{name: v1, on: h1}, {name: v2, on: h2}]
steps:
  - vm-metadata: {vm: v1, on: h1, policy: "hosts='h1 h3'"}
  - await-recovery: {vm: v1, mentions: [h3]}
  - ceph:
      - auth
      - caps
      - client.quorumfence
      - mon
      - allow r, allow command "osd blocklist", allow command "osd down"
      - mgr
      - allow r
      - osd
      - allow rw pool=quorum
  - ceph: [config, set, global, mon_client_ping_interval, "1"]
  - ceph: [config, set, global, mon_client_ping_timeout, "8"]
  - wait: 11s # until the next ping, which takes the new interval
  - power-off: h1
  - await: {osd-down: h1, within: 30s}
  - await: {osd-up: h2, within: 5s}
  - await: {osd-up: h3, within: 5s}
  - await: {writing: {vm: v2, on: h2}, within: 6s}
  - await: {writing: {vm: v1, on: h3}, within: 45s}
  - shell: {on: h2, run: "grep 'marked OSDs down' /var/log/qf/agent.log", mentions: [host=h1 osds=0]}
expect:
  fenced: h1
  self-fenced: none
  invariants: {I1: ok}
