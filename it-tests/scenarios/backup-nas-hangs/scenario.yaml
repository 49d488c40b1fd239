tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
storages: 3
vms:
  - {name: plain, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: pooled, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: probe, uuid: fe000000-0000-4000-8000-000000000003}
steps:
  # The mount of s3 stands for the backup server. Only this directory of it hangs.
  - shell:
      on: all
      run: |
        mkdir -p /qf/s3/backup /qf/vm/pool; truncate -s 1M /qf/s3/backup/monday.img
        for p in s3/backup vm/pool; do virsh -q "pool-define-as ${p#*/} dir --target /qf/$p; pool-start ${p#*/}"; done
  - shell:
      on: h1
      run: |
        start-small-vm.sh plain fe000000-0000-4000-8000-000000000001
        for v in pooled probe; do virsh -q vol-create-as pool $v.qcow2 4M --format qcow2; done
        bare-xml.sh pooled 2 "<disk type='volume'><driver type='qcow2' cache='none'/><source pool='pool' volume='pooled.qcow2'/><target dev='vda' bus='virtio'/></disk>" >/run/pooled.xml
        virsh -q 'define /run/pooled.xml; start pooled'
  - shell: {on: h2, run: virsh pool-refresh pool}
  - await-recovery: {vm: [plain, pooled], is: running, on: h1}
  - qf: {say: plan --lose h1, within: 30s}
  - hang: {host: all, storage: s3, path: /backup}
  # Cockpit, virt-manager and monitoring agents refresh pools like this.
  - shell: {on: all, run: "setsid -f virsh pool-refresh backup >/dev/null 2>&1 </dev/null"}
  - hold: {process: {vm: [plain, pooled], on: h1}, for: 25s}
  # The control: libvirt on h2 lists no pools now, but starts a VM from the sound one.
  - shell:
      on: h2
      run: |
        if timeout 2 virsh pool-list; then exit 1; fi
        bare-xml.sh probe 3 "<disk type='volume'><driver type='qcow2' cache='none'/><source pool='pool' volume='probe.qcow2'/><target dev='vda' bus='virtio'/></disk>" >/run/probe.xml
        timeout 12 virsh create /run/probe.xml; virsh destroy probe
  - qf: {say: vm migrate pooled h2, within: 30s}
  - qf: {say: vm migrate pooled h1, within: 30s}
  - power-off: h1
  - await-recovery: {vm: plain, is: running, on: h2, within: 45s}
  - await-recovery: {vm: pooled, is: running, on: h2, within: 12s}
  - mend: {host: h2, storage: s3, path: /backup}
expect: {fenced: h1, self-fenced: none}
