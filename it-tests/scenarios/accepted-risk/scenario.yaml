tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
storages: 3
vms: [{name: scratch, xml: scratch.xml}, {name: v1, on: h1}]
steps:
  - qf: {say: status, within: 30s}
  - shell:
      on: h1
      run: |
        truncate -s 1M /var/lib/libvirt/images/scratch.raw
        virsh define {here}/scratch.xml
        virsh start scratch
  - await-recovery: {vm: scratch, is: running, mentions: ['"code":"at-risk"']}
  - qf: {say: status, ends: 1, mentions: [scratch], within: 30s}
  - qf: vm policy scratch --accept-risk
  - qf: {say: status, within: 30s}
expect:
  fenced: none
