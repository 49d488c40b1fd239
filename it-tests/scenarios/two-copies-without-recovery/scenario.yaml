tier: nightly
hosts: 2
profile: normal
settings:
  alerts: {webhook: {url: 'http://127.0.0.1:8099/hook'}}
vms: [{name: v1, on: h1}]
steps:
  - receive-webhooks: h2
  - shell:
      on: h1
      run: |
        bare-xml.sh big 1 | sed 's,>32<,>128<,' >/run/big.xml
        head -c 24M /dev/urandom >/qf/vm/noise
        sed -i "s|</domain>|<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'><arg value='-device'/><arg value='loader,file=/qf/vm/noise,addr=0x2000000,force-raw=on'/></commandline>&|" /run/big.xml
        virsh -q create /run/big.xml
  - shell:
      on: h1
      within: 60s
      run: >
        virsh migrate --live --unsafe --bandwidth 1 --postcopy --postcopy-bandwidth 1 --timeout 10 --timeout-postcopy
        big qemu+tcp://10.77.1.2/system tcp://10.77.1.2
    background: true
  - wait: 6s
  - qf: {say: status, mentions: [is migrating]}
  - shell: {on: h2, run: virsh domstate --reason big, mentions: [post-copy], within: 20s}
  - wait: 6s
  - qf: {say: status, mentions: [is migrating]}
  - start-vm: {vm: v1, on: h2}
  - await: {delivered: {host: h2, code: two-writers}, within: 10s}
  - qf:
      say: status
      ends: 2
      mentions: [CRITICAL, "Quorumfence has paused VM v1 on h2, because another copy of it ran on h1", virsh destroy]
      lacks: [VM big]
      within: 5s
  - sole-writer: {vm: v1, on: h1}
  - stop-vm: {vm: v1, on: h2}
  - qf: {say: status, lacks: [two-writers], within: 15s}
expect:
  resets: none
  invariants: {I1: violated}
