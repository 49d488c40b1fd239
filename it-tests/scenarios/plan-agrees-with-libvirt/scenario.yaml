tier: nightly
hosts: 2
profile: normal
recovery: restart
vms:
  - {name: fixed, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: auto, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: serial, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: apart, uuid: fe000000-0000-4000-8000-000000000004}
  - {name: private, uuid: fe000000-0000-4000-8000-000000000005}
  - {name: passing, uuid: fe000000-0000-4000-8000-000000000006}
  - {name: bridged, uuid: fe000000-0000-4000-8000-000000000007}
  - {name: console, uuid: fe000000-0000-4000-8000-000000000008}
steps:
  - shell:
      on: all
      run: |
        secret() { echo "<secret $2><uuid>5e000000-0000-4000-8000-00000000000$1</uuid></secret>" | virsh -q secret-define /proc/self/fd/0; }
        secret 1 "private='yes'"
        secret 2 "ephemeral='yes'"
        echo "<network><name>lan</name><forward mode='bridge'/><bridge name='br7'/></network>" | virsh -q net-create /proc/self/fd/0
  - shell:
      on: h1
      within: 90s
      run: |
        bash {here}/equip.sh
        start() { bare-xml.sh "$@" >/qf/vm/$1.xml; virsh -q create /qf/vm/$1.xml; }
        tpm() { echo "<tpm><backend type='emulator' version='2.0'><encryption secret='5e000000-0000-4000-8000-00000000000$1'/></backend></tpm>"; }
        start fixed 1 "<graphics type='vnc' port='5900' listen='127.0.0.2'/>"
        start auto 2 "<graphics type='vnc' autoport='yes' websocket='-1'/>"
        start serial 3 "<serial type='tcp'><source mode='bind' host='0.0.0.0' service='4555'/></serial>"
        start apart 4 "<serial type='tcp'><source mode='bind' host='127.0.0.2' service='4556'/></serial>"
        start private 5 "$(tpm 1)"
        start passing 6 "$(tpm 2)"
        start bridged 7 "<interface type='network'><source network='lan'/><rom enabled='no'/></interface>"
        start console 8 "<graphics type='vnc' autoport='yes'><listen type='network' network='admin'/></graphics>"
  - shell:
      on: h2
      within: 60s
      run: |
        bare-xml.sh resident 20 "<graphics type='vnc' autoport='yes' websocket='-1'/>" | virsh -q create /proc/self/fd/0
        for port in 4555 4556; do qemu-nbd --fork --pid-file /run/$port.pid -b 127.0.0.1 -p $port -f raw null-co://; done
        for vm in fixed serial private passing bridged console; do
          if grep -v '<uuid>' /qf/vm/$vm.xml | virsh -q create /proc/self/fd/0; then exit 1; fi
        done
  - qf:
      say: plan --lose h1
      ends: 1
      within: 20s
      mentions:
        - h2 has VM resident on port 5900
        - h2 has a program listening on port 4555
        - secret 5e000000-0000-4000-8000-000000000001, or it has no value
        - secret 5e000000-0000-4000-8000-000000000002, or it has no value
        - network lan or its bridge
        - network admin
      lacks: [port 4556, port 5700, not checked]
  - shell: {on: h2, run: "bash {here}/equip.sh; virsh -q destroy resident; kill $(cat /run/4555.pid)"}
  - qf: vm policy auto --priority 10
  - qf: vm policy fixed --priority -10
  - qf: {say: plan --lose h1, within: 20s}
  - power-off: h1
  - await-recovery: {vm: [fixed, auto, serial, apart, private, passing, bridged, console], is: running, on: h2, within: 90s}
expect:
  resets: none
