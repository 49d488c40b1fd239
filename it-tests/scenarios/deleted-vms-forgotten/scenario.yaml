tier: nightly
hosts: 2
recovery: restart
vms:
  - {name: old, uuid: fd000000-0000-4000-8000-000000000000}
steps:
  - shell: {on: h1, run: start-small-vm.sh old fd000000-0000-4000-8000-000000000000}
  - await-recovery: {vm: old, is: running, on: h1}
  - shell: {on: h1, run: "virsh -q destroy old; virsh -q undefine old"}
  - shell: {on: h1, run: "grep -o ENDED /var/lib/quorumfence/vm-catalog/*/vm-*", mentions: [ENDED], within: 15s}
  - shell: {on: h1, run: "/usr/bin/python3 {here}/copy-tombstone.py"}
  - kill-agent: h1
  - shell: {on: h1, run: "test $(ls /var/lib/quorumfence/vm-catalog/* | grep -c ^vm-) -le 1100 && echo forgotten", mentions: [forgotten], within: 60s}
  - qf: {say: status, mentions: [HEALTHY], within: 30s}
expect:
  resets: none
