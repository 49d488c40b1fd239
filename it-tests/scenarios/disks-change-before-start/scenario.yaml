tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
steps:
  - wait: 3s # until the agents keep the catalog
  - shell:
      on: h2
      run: |
        cd /qf/vm
        for image in first plugged; do qemu-img create -q -f qcow2 $image.qcow2 1M; done
        small-vm.sh db fd000000-0000-4000-8000-000000000001 /qf/vm/first.qcow2 >/run/db.xml
        virsh -c qemu+tcp://10.77.1.1/system create /run/db.xml
        after() { # IMAGE COMMAND
          small-vm.sh twin fd000000-0000-4000-8000-000000000002 "/qf/vm/$1.qcow2" >/run/twin.xml
          virsh -c qemu+tcp://10.77.1.1/system "$2; connect qemu:///system; create /run/twin.xml" 2>&1 | tee /run/said || true
          grep -q 'disk-in-use.*VM db' /run/said
        }
        after top 'snapshot-create-as db --disk-only --no-metadata --diskspec vda,file=/qf/vm/top.qcow2'
        after copy 'blockcopy db vda /qf/vm/copy.qcow2 --pivot --shallow'
        after plugged 'attach-disk db /qf/vm/plugged.qcow2 sda --subdriver qcow2 --cache none'
        sleep 3
        virsh -c qemu+tcp://10.77.1.1/system destroy db
        virsh create /run/db.xml
  - wait: 5s
  - power-off: h2
  - await: {claim: {suspect: h2, stage: PROVEN}, within: 45s}
  - shell:
      on: h1
      run: |
        for _ in $(seq 30); do virsh list --name --state-running | grep -qx db || sleep 1; done
        virsh domblklist db | grep first.qcow2
expect:
  resets: none
