tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: glass, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: app, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: scratch, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: dated, uuid: fe000000-0000-4000-8000-000000000004}
steps:
  - shell: {on: h1, run: "start-small-vm.sh app fe000000-0000-4000-8000-000000000002; virsh -q snapshot-create-as app one"}
  - await-recovery: {vm: app, is: running, on: h1}
  # libvirt would refuse it for its snapshot, which a drain takes along.
  - wait: 12s
  - qf: {say: plan --drain h1, within: 30s}
  - shell:
      on: h1
      run: |
        bare-xml.sh glass 1 "<shmem name='frames'><model type='ivshmem-plain'/><size unit='M'>4</size></shmem>" >/run/glass.xml
        virsh -q 'define /run/glass.xml; start glass'
        for vm in scratch dated; do qemu-img create -q -f qcow2 /qf/vm/$vm.qcow2 4M; done
        # Only libvirt refuses this one.
        small-vm.sh scratch fe000000-0000-4000-8000-000000000003 /qf/vm/scratch.qcow2 | sed 's#</disk>#<transient/>&#' >/run/scratch.xml
        # Only qemu is asked about one with a snapshot.
        small-vm.sh dated fe000000-0000-4000-8000-000000000004 /qf/vm/dated.qcow2 |
          sed "s#</devices>#<shmem name='more'><model type='ivshmem-plain'/><size unit='M'>4</size></shmem>&#" >/run/dated.xml
        virsh -q 'define /run/scratch.xml; start scratch; define /run/dated.xml; snapshot-create-as dated one; start dated'
  - await-recovery: {vm: [glass, scratch, dated], is: running, on: h1}
  - qf: {say: plan --drain h1, ends: 1, mentions: ["cannot migrate domain: Migration is disabled", transient disk, "h1 refuses to migrate it: Migration is disabled"], within: 30s}
  - shell: {on: h1, run: "! virsh dominfo glass | grep -i monitor"}
  # The control: it does not migrate.
  - qf: {say: host drain h1 --wait 60s, ends: 3, mentions: [glass]}
  - await-recovery: {vm: app, is: running, on: h2}
expect: {resets: none, fenced: none}
