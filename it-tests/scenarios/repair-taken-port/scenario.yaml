tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: app, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - shell:
      on: h2
      run: bare-xml.sh resident 2 "<graphics type='vnc' autoport='yes'/>" | virsh -q create /proc/self/fd/0
  - shell:
      on: h1
      within: 60s
      run: |
        qemu-img create -q -f qcow2 /qf/vm/app.qcow2 1M
        bare-xml.sh app 1 "<graphics type='vnc' port='5900'/><tpm><backend type='emulator' version='2.0'/></tpm>" \
          "<disk type='file'><driver type='qcow2' cache='none'/><source file='/qf/vm/app.qcow2'/><target dev='vda'/></disk>" |
          virsh -q define /proc/self/fd/0
        virsh -q desc app Zürich
        virsh -q autostart app
        virsh -q start app
        vm-facts.sh record app
      mentions: [endorsement key]
  - await-recovery: {vm: app, is: running, on: h1, mentions: [port 5900]}
  - shell: {on: h2, run: qf-agent vm define app, ends: 69, mentions: [runs on h1]}
  - power-off: h1
  - shell: {on: h2, run: qf-agent vm dumpxml nobody, ends: 69, mentions: [has no VM nobody]}
  - shell: {on: h2, run: LC_ALL=C qf-agent vm dumpxml fe000000-0000-4000-8000-000000000001, mentions: [port='5900', Zürich]}
  - qf: {say: status, ends: 2, mentions: [1 VM is down, qf vm edit app], within: 60s}
  - shell: {on: h2, run: "EDITOR='sed -i /uuid/d' qf-agent vm edit app", ends: 69, mentions: [must keep <uuid>, Your text is in]}
  - shell: {on: h2, run: "EDITOR='sed -i s/vnc/vcn/' qf-agent vm edit app", ends: 69, mentions: [vcn]}
  - shell: {on: h2, run: qf-agent vm define app /run/none.xml, ends: 69, mentions: [/run/none.xml, no such file]}
  - shell: {on: h2, run: qf-agent vm define app, mentions: [unchanged]}
  - shell: {on: h2, run: "LC_ALL=C EDITOR='sed -i s/5900/5950/' qf-agent vm edit app", mentions: [next start uses this definition]}
  - await-recovery: {vm: app, is: running, on: h2}
  - shell:
      on: h2
      run: vm-facts.sh check app; virsh dominfo app; virsh dumpxml app
      mentions: ["Autostart: enable", port='5950', Zürich]
expect:
  resets: none
