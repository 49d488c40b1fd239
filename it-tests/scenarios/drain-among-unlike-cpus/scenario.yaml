tier: nightly
recovery: restart
settings: {hook: {mode: enforce}}
vms: [{name: v1}, {name: v2, on: h2}]
steps:
  - shell:
      on: h2
      run: |
        cp /usr/bin/qemu-system-x86_64 /usr/bin/qemu-system-real
        cat >/usr/bin/qemu-system-new <<'END'
        #!/bin/sh
        exec /usr/bin/qemu-system-real -global max-x86_64-cpu.aes=off "$@"
        END
        chmod +x /usr/bin/qemu-system-new
        mv /usr/bin/qemu-system-new /usr/bin/qemu-system-x86_64
        virsh domcapabilities --virttype qemu --machine pc >/dev/null
  - virsh: {on: h1, vm: v1, say: "define {here}/v1.xml"}
  - virsh: {on: h1, vm: v1, say: "start v1"}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: {say: host drain h3, within: 20s}
  - qf: {say: plan --drain h1, ends: 1, mentions: ["h2 lacks the guest's CPU feature aes", "CPU model"], within: 30s}
  - qf: {say: host resume h3}
  - qf: {say: "host drain h1 --wait 30s", mentions: [DRAINED]}
  - await-recovery: {vm: v1, is: running, on: h3}
  - qf: {say: plan --drain h3, ends: 1, mentions: ["h2 lacks the guest's CPU feature aes"], within: 10s}
  - await: {armed: h3, within: 30s}
  - power-off: h3
  - await-recovery: {vm: v1, is: running, on: h2, within: 60s}
  - qf: {say: host resume h1}
  - qf: {say: vm migrate v1 h1, mentions: [MIGRATED], within: 30s}
  - wait: 3s
  - qf: {say: vm migrate v1 h2, ends: 3, mentions: ["h2 lacks the guest's CPU feature aes"], within: 30s}
  - await-recovery: {vm: v1, is: running, on: h1}
  - qf: {say: vm migrate v2 h1, mentions: [MIGRATED], within: 30s}
  - wait: 3s
  - qf: {say: vm migrate v2 h2, mentions: [MIGRATED], within: 30s}
  - await-recovery: {vm: v2, is: running, on: h2}
expect:
  fenced: [h3]
