tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
version: 9a985148
vms:
  - {name: app, xml: app.xml}
steps:
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}
  - shell:
      on: h1
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 4M
        virsh -q define {here}/app.xml
        virsh -q start app
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
  - wait: 3s
  - shell: {on: h2, run: "virsh create <(grep -v uuid {here}/app.xml) 2>&1", ends: 1, mentions: [disk-in-use, runs on h1]}
  - shell:
      on: h1
      run: |
        for to in 2 1 2; do
          virsh -c qemu+tcp://10.77.1.$((3 - to))/system migrate --live --unsafe app qemu+tcp://10.77.1.$to/system tcp://10.77.1.$to
          sleep 3
        done
  - await-recovery: {vm: app, is: running, on: h2}
  - power-off: h2
  - await-recovery: {vm: app, is: running, on: h1, within: 60s}
expect:
  resets: none
