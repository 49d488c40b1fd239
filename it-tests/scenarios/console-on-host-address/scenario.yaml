tier: nightly
hosts: 2
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: app, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - shell: {on: all, run: "printf '192.0.2.1 con1\\n192.0.2.2 con2\\n' >>/etc/hosts", at-boot: true}
  # The serial port listens in a network that the cell does not know.
  - shell: {on: h1, run: "ip link add con type bridge; ip link set con up; ip address add 192.0.2.1/24 dev con"}
  - shell:
      on: h1
      run: |
        bare-xml.sh app 1 "<graphics type='vnc' autoport='yes' listen='10.77.1.1'/>" \
          "<serial type='tcp'><source mode='bind' host='192.0.2.1' service='7001'/></serial>" \
          "<serial type='tcp'><source mode='bind' host='con1' service='7002'/></serial>" >/run/app.xml
        virsh -q 'define /run/app.xml; start app'
  - await-recovery: {vm: app, is: running, on: h1}
  - qf: {say: plan --lose h1, ends: 1, mentions: [h2 is not in the network of address 192.0.2.1], within: 30s}
  - shell: {on: h2, run: "ip link add con type bridge; ip link set con up; ip address add 192.0.2.2/24 dev con"}
  - qf: {say: plan --lose h1, within: 30s}
  - power-off: h1
  - await-recovery: {vm: app, is: running, on: h2, within: 50s}
  - virsh: {on: h2, vm: app, say: domdisplay app, mentions: [10.77.1.2]}
  - virsh: {on: h2, vm: app, say: dumpxml app --inactive, mentions: ["listen='10.77.1.2'", "host='con2'"]}
  - power-on: h1
  - await: {phase: {host: h1, is: JOINED}, within: 90s}
  - shell: {on: h1, run: "ip link add con type bridge; ip link set con up; ip address add 192.0.2.1/24 dev con"}
  - qf: {say: plan --drain h2, within: 30s}
  - qf: {say: host drain h2 --wait 60s, mentions: [DRAINED]}
  - virsh: {on: h1, vm: app, say: domdisplay app, mentions: [10.77.1.1]}
  - virsh: {on: h1, vm: app, say: dumpxml app --inactive, mentions: ["listen='10.77.1.1'"]}
  - shell: {on: h1, run: ss -Hltn, mentions: ["192.0.2.1:7001", "192.0.2.1:7002"]}
expect: {fenced: h1}
