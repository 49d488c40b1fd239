tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: app, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - shell: {on: all, run: "mkdir -p /qf/vm/pool/files; virsh -q 'pool-define-as pool dir --target /qf/vm/pool; pool-start pool'"}
  - shell:
      on: h1
      run: |
        bare-xml.sh app 1 "<disk type='volume'><driver type='fat'/><source pool='pool' volume='files'/><target dev='vda' bus='virtio'/><readonly/></disk>" >/run/app.xml
        virsh -q 'define /run/app.xml; start app'
  - await-recovery: {vm: app, is: running, on: h1}
  # The control: the trial is refused.
  - shell: {on: all, run: "until grep \"format 'fat'\" /var/log/qf/libvirtd.log; do sleep 1; done", within: 30s}
  - wait: 5s
  - qf: {say: plan --lose h1, within: 30s}
  - power-off: h1
  - await-recovery: {vm: app, is: running, on: h2, within: 70s}
expect: {fenced: h1, self-fenced: none}
