tier: nightly
hosts: 2
profile: normal
vm-disks: rbd
recovery: restart
settings:
  hook: {mode: enforce}
  selfFence: {scope: lost-storage, lostAfter: 10s}
vms: [{name: v1, on: h1}]
steps:
  - shell: # as a cloud does it, the key comes from a secret of libvirt
      on: all
      run: |
        echo "<secret><uuid>5ec00000-0000-4000-8000-000000000001</uuid></secret>" >/run/secret.xml
        virsh secret-define /run/secret.xml
        (umask 077; awk '$1 == "key" { printf "%s", $3 }' /etc/quorumfence/vm.keyring >/run/key)
        virsh secret-set-value 5ec00000-0000-4000-8000-000000000001 --file /run/key
  - shell:
      on: h1
      run: |
        auth="<auth username='admin'><secret type='ceph' uuid='5ec00000-0000-4000-8000-000000000001'/></auth>"
        virsh dumpxml v1 | sed "s|/vm.conf'/>|/client.conf'/>$auth|" >/run/v1.xml
        grep -q '<auth' /run/v1.xml
  - stop-vm: v1
  - await: {not-writing: {vm: v1, on: h1}}
  - virsh: {on: h1, vm: v1, say: create /run/v1.xml}
  - await: {writing: {vm: v1, on: h1}, within: 60s}
  - ceph: [osd, set, pause]
  - await: {alert: {host: h1, code: vm-disk-hangs}, within: 35s}
  - hold: {process: {vm: v1, on: h1}, for: 15s}
  - ceph: [osd, unset, pause]
  - await: {writing: {vm: v1, on: h1}, within: 30s}
  - ceph: [osd, blocklist, add, 10.77.2.1]
  - await: {alert: {host: h1, code: vm-disk-failed}, within: 10s}
  - await: {writing: {vm: v1, on: h2}, within: 90s}
expect:
  fenced: none
  self-fenced: none
  new-writers: {vm: v1, of: ceph, count: 1}
  invariants: {I1: ok}
