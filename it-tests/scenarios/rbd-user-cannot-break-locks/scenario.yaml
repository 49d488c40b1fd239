tier: nightly
profile: normal
vm-disks: rbd-locked
recovery: restart
settings:
  hook: {mode: enforce}
  cephBlocklist:
    cephConf: /etc/quorumfence/client.conf
    keyring: /etc/quorumfence/client.keyring
    hosts:
      - {host: h1, addresses: [10.77.2.1]}
      - {host: h2, addresses: [10.77.2.2]}
      - {host: h3, addresses: [10.77.2.3]}
vms: [{name: v1}]
steps:
  - ceph: [auth, caps, client.libvirt, mon, allow r, osd, allow rwx pool=rbd]
  - start-vm: {vm: v1, on: h1}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
  - vm-metadata: {vm: v1, on: h1, policy: "hosts='h1 h2'"}
  - shell:
      on: h1
      run: qf-agent doctor || true
      mentions:
        - client.libvirt may not break a dead client's lock on rbd/v1
        - ceph auth caps client.libvirt mon 'profile rbd' osd 'profile rbd pool=rbd'
  - qf: {say: plan --lose h1, mentions: ["client.libvirt may not break a dead client's lock"], within: 20s}
  - power-off: h1
  - await: {writing: {vm: v1, on: h2}, within: 45s}
  - ceph: [auth, caps, client.libvirt, mon, profile rbd, osd, profile rbd pool=rbd]
  - shell: {on: h2, run: qf-agent doctor || true, mentions: [can take their Ceph images over from a dead host]}
  - stop-vm: {vm: v1, how: kill}
  - await: {not-writing: {vm: v1, on: h2}}
  - await: {writing: {vm: v1, on: h2}, within: 24s}
  - shell: {on: h2, run: "test $(grep -c 'took the lock of image rbd/v1' /var/log/qf/agent.log) = 2"}
expect:
  fenced: h1
  writers: {v1: [h1, h2]}
  invariants: {I1: ok}
