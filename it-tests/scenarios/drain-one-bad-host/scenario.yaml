tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}, {name: a, on: h3, idle: 1}] # a1 makes h2 the first choice
steps:
  - shell:
      on: h2
      run: |
        mkdir -p /etc/libvirt/hooks/qemu.d
        cat >/etc/libvirt/hooks/qemu.d/10-site <<'END'
        #!/bin/sh
        echo "$1 $2" >>/var/lib/libvirt/refused
        exit 1
        END
        chmod +x /etc/libvirt/hooks/qemu.d/10-site
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "start v1"}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: {say: plan --drain h1 -o json, mentions: ['"destination" : "h2"'], within: 20s} # h2 has checked the new VM's disk
  - qf: {say: "host drain h1 --wait 30s", mentions: [DRAINED]}
  - await: {process: {vm: v1, on: h3}, within: 5s}
  - shell: {on: h2, run: cat /var/lib/libvirt/refused, mentions: [v1 migrate]}
expect:
  resets: none
