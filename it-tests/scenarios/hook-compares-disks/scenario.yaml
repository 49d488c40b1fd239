tier: nightly
hosts: 2
profile: normal
recovery: manual
settings: {hook: {mode: enforce}}
steps:
  - shell: {on: all, run: "truncate -s 1M /var/lib/libvirt/local.raw"}
  - wait: 3s # until the agents keep the catalog
  - shell:
      on: h2
      run: |
        . {here}/vms.sh
        cd /qf/vm
        truncate -s 1M one.raw both.raw base.raw
        qemu-img create -q -f qcow2 -F raw -b one.raw on-one.qcow2
        for clone in a b; do qemu-img create -q -f qcow2 -F raw -b base.raw $clone.qcow2; done
        ln -s /qf/vm/one.raw /var/lib/libvirt/link.raw
        on 2 pool-create-as share dir --target /qf/vm
        create 1 büro "$(file /qf/vm/one.raw)"
        refused 'disk-in-use.*VM büro.* on h1' create 2 twin "$(file /qf/vm/one.raw)"
        refused 'VM büro.*runs on h1' create 2 twin "$(file /var/lib/libvirt/link.raw '<shareable/>')"
        refused 'its backing file.*VM büro' create 2 twin "$(file /qf/vm/on-one.qcow2)"
        refused 'volume share/one.raw.*VM büro' create 2 twin \
          "<disk type='volume'><source pool='share' volume='one.raw'/><target dev='vda'/></disk>"
  - shell:
      on: h2
      run: |
        . {here}/vms.sh
        create 1 clone-a "$(file /qf/vm/a.qcow2)"
        refused 'a backing file of VM clone-a' create 2 template "$(file /qf/vm/base.raw)"
        create 2 clone-b "$(file /qf/vm/b.qcow2)"
        create 2 throwaway "$(file /qf/vm/base.raw "<transient shareBacking='yes'/>")"
        for host in 1 2; do
          create $host node$host "$(file /qf/vm/both.raw '<shareable/>')"
          create $host local$host "$(file /var/lib/libvirt/local.raw)"
        done
        qemu-img create -q -f qcow2 -F qcow2 -u -b b.qcow2 /qf/vm/on-b.qcow2 1M
        describe on-b "$(file /qf/vm/on-b.qcow2)"
        on 2 'snapshot-create-as clone-b top --disk-only --no-metadata; create /run/vm.xml --paused'
        on 1 destroy büro
        create 1 second "$(file /qf/vm/one.raw)"
        on 1 destroy second
        create 2 third "$(file /qf/vm/one.raw)"
  - shell:
      on: h2
      run: |
        . {here}/vms.sh
        on 2 migrate --offline --persistent third "$(uri 1)"
        on 1 dumpxml third >/run/copy.xml
        on 1 undefine third
        refused 'does not start here' on 1 create /run/copy.xml
        on 2 migrate --offline --persistent third "$(uri 1)"
        on 2 migrate --live --unsafe third "$(uri 1)" tcp://10.77.1.1
        refused 'VM third.* on h1' create 2 twin "$(file /qf/vm/one.raw)"
        on 1 destroy third
        on 1 migrate --offline --persistent --undefinesource third "$(uri 2)"
        on 2 start third --paused
        on 2 migrate --live --unsafe third "$(uri 1)" tcp://10.77.1.1
  - qf: {say: hook status, mentions: [disk-in-use]}
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN}, within: 45s}
  - shell:
      on: h2
      run: |
        . {here}/vms.sh
        refused 'VM clone-a.*last ran on h1.*qf vm forget' create 2 twin "$(file /qf/vm/a.qcow2)"
  - qf: vm forget clone-a
  - shell:
      on: h2
      run: |
        . {here}/vms.sh
        create 2 twin "$(file /qf/vm/a.qcow2)"
expect:
  resets: none
