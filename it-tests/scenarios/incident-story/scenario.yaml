tier: nightly
recovery: restart
profile: normal
vms:
  - {name: a, on: h1, idle: 5}
steps:
  - await-recovery: {vm: [a1, a2, a3, a4, a5], is: running}
  - qf: {say: status, mentions: ["HEALTHY cell lab: All 3 hosts are up. 5 VMs are running."], within: 1s}
expect:
  resets: none
