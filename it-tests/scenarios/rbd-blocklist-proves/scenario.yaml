tier: nightly
profile: normal
vm-disks: rbd-locked
recovery: restart
watchdog-action: "off"
settings:
  hook: {mode: enforce}
  deadlines: {act: 12s, watchdog: 12s}
  selfFence: {standIn: "off"}
  cephBlocklist:
    cephConf: /etc/quorumfence/client.conf
    keyring: /etc/quorumfence/client.keyring
    hosts:
      - {host: h1, addresses: [10.77.2.1]}
      - {host: h2, addresses: [10.77.2.2]}
      - {host: h3, addresses: [10.77.2.3]}
vms: [{name: v1, on: h1}]
steps:
  - vm-metadata: {vm: v1, on: h1, policy: "hosts='h1 h2'"}
  - await-recovery: {vm: v1, mentions: [h2]}
  - shell: {on: h1, run: "grep -q 'blocklist can prove' /var/log/qf/agent.log", within: 45s}
  - together: [{cut: h1}, {hang: {host: h1, storage: all}}]
  - wait: 7500ms
  - together: [{heal: h1}, {mend: {host: h1, storage: all}}]
  - await: {claim: {suspect: h1, stage: WITHDRAWN}}
  - await: {writing: {vm: v1, on: h1}}
  - await: {not-blocklisted: h1, within: 5s}
  - wait: 3s
  - stop-sshd: h1
  - pause-agent: {host: h1, keep-down: true}
  - await: {blocklisted: h1, within: 16s}
  - await: {process: {vm: v1, on: h1}, within: 1s}
  - await: {reset: h1, within: 20s}
  - await: {process: {vm: v1, on: h2}, within: 12s}
  - shell:
      on: h3
      run: |
        truncate -s 1M /qf/vm/other.raw
        disk="<disk type='file'><source file='/qf/vm/other.raw'/><target dev='vda'/></disk>"
        bare-xml.sh other 7 "$disk" >/run/other.xml
        virsh create /run/other.xml 2>&1
      ends: 1
      mentions: ["only Ceph's blocklist has stopped the VMs of host h1"]
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - shell: {on: h3, run: virsh create /run/other.xml, within: 45s}
expect:
  fenced: h1
  writers: {v1: [h1, h2]}
  order: [pause-agent, h1's watchdog fired, h2 has a process of v1]
  invariants: {I1: ok}
