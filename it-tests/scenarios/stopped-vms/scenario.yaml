tier: nightly
recovery: manual
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: late, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: base, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: rival, uuid: fe000000-0000-4000-8000-000000000004}
steps:
  - shell:
      on: h1
      run: |
        cd /qf/vm
        for image in base.qcow2 /var/lib/libvirt/images/local.qcow2; do qemu-img create -q -f qcow2 $image 4M; done
        qemu-img create -q -f qcow2 -F qcow2 -b /qf/vm/base.qcow2 web.qcow2
        define() { virsh -q define <(small-vm.sh $1 fe000000-0000-4000-8000-00000000000$2 $3); }
        define web 1 /qf/vm/web.qcow2
        define late 2 /qf/vm/late.qcow2
        define base 3 /qf/vm/base.qcow2
        define rival 4 /qf/vm/web.qcow2
        define local 5 /var/lib/libvirt/images/local.qcow2
        virsh -q snapshot-create-as web monday
        virsh -q define <(bare-xml.sh twice 6)
  - shell:
      on: h3
      run: |
        virsh -q define <(bare-xml.sh twice 6 | sed 's/>32</>48</')
        virsh -q define <(bare-xml.sh orphan 7)
        virsh -q define <(bare-xml.sh junk 8)
  - qf: {say: vms, mentions: [h1 web, h3 junk, stopped, h1 and h3 have differing definitions], within: 20s}
  - qf: {say: vms -o json, lacks: [web]}
  - qf: {say: vm policy web --no-restart --after late, mentions: [restart false, late]}

  - qf: {say: vm start twice, ends: 3, mentions: [definitions-differ, qf vm dumpxml twice --from HOST]}
  - shell: {on: h2, run: qf-agent vm dumpxml twice --from h3, mentions: ["49152"]}
  - qf: {say: vm migrate twice h2 --from h3, mentions: [MIGRATED]}
  - shell: {on: [h1, h3], run: virsh list --all, lacks: [twice]}
  - shell: {on: h2, run: virsh dumpxml twice; virsh undefine twice, mentions: ["49152"]}
  - qf: {say: vms, lacks: [twice], within: 10s}

  - shell: {on: h2, run: "EDITOR='sed -i s/16384/20480/' qf-agent vm edit web", mentions: [stays off]}
  - qf: {say: vm start web h1, mentions: ["RUNNING: VM web runs on h1"]}
  - shell: {on: h1, run: virsh dominfo web; virsh snapshot-list web, mentions: ["20480", monday], within: 10s}
  - qf: {say: vm start web, mentions: [already running]}
  - qf: {say: vm start web -o json, mentions: ['"changed" : false']}
  - qf: {say: vm stop web -o json, mentions: ['"changed" : true']}
  - qf: {say: vm start web h1 -o json, mentions: ['"changed" : true']}
  - qf: {say: vm start rival, ends: 3, mentions: [VM web uses its disk]}
  - qf: {say: vm start local h2, ends: 3, mentions: [local to h1]}
  - qf: {say: vm start late, ends: 3, mentions: [late.qcow2]}
  - shell: {on: h1, run: qemu-img create -q -f qcow2 /qf/vm/late.qcow2 4M}
  - qf: {say: explain vm late, mentions: [Its last start failed]}

  # A crashed VM starts on command although nothing restarts here, and a saved one resumes.
  - shell: {on: h1, run: kill -9 $(cat /run/libvirt/qemu/web.pid)}
  - qf: {say: vm start web h2, mentions: [runs on h2]}
  - shell: {on: h2, run: virsh -q managedsave web}
  - qf: {say: vm start web, mentions: [runs on h2]}
  - shell: {on: h2, run: virsh domstate --reason web, mentions: [restored]}
  - qf: vm stop web
  - qf: {say: vm start base, ends: 3, mentions: [web.qcow2, --force]}

  - remove-host: {host: h3, by: h2}
  - await: {phase: {host: h3, is: LATCHED}, within: 15s}
  - power-off: h3
  - qf: {say: vm start orphan, mentions: [RUNNING]}
  - qf: {say: vm forget junk --definition, within: 15s}
  - qf: {say: vms, lacks: [junk], within: 10s}
  - hold: {no-process: {vm: [web, late, base, rival], on: [h1, h2]}, for: 1s}
  - qf: {say: vm start late h2, mentions: [runs on h2]}
expect:
  resets: none
