tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: tpmshared, xml: tpmshared.xml}]
steps:
  - shell:
      on: all
      at-boot: true
      run: mkdir -p /qf/vm/swtpm /var/lib/libvirt/swtpm; mount --bind /qf/vm/swtpm /var/lib/libvirt/swtpm
  - virsh: {on: h1, vm: tpmshared, say: "define {here}/tpmshared.xml"}
  - virsh: {on: h1, vm: tpmshared, say: start tpmshared}
  - shell: {on: h1, run: vm-facts.sh record tpmshared, mentions: [endorsement key]}
  - await-recovery: {vm: tpmshared, is: running, on: h1}
  - wait: 5s
  - power-off: h1
  - lock-disk: {vm: tpmshared, on: [h2, h3], for: 28s}
  - await-recovery: {vm: tpmshared, is: waiting, mentions: [image-locked], within: 28s}
  - await-recovery: {vm: tpmshared, is: running, on: [h2, h3], within: 60s}
  - shell: {host-of: tpmshared, run: vm-facts.sh check tpmshared}
  - power-on: h1
  - virsh: {on: h1, vm: tpmshared, say: list --all, lacks: [tpmshared], within: 45s}
  - shell: {host-of: tpmshared, run: vm-facts.sh check tpmshared}
expect:
  fenced: h1
