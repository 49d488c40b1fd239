tier: nightly
hosts: 2
recovery: {mode: restart, migrationPlane: storage}
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
steps:
  - lose-large-packets: {host: h2, planes: storage, direction: in}
  - start-bare-vm: {vm: web, on: h1}
  - await-recovery: {vm: web, is: running}
  - qf: {say: host drain h1 --wait 75s}
  - await-recovery: {vm: web, is: running, on: h2, within: 1s}
  - await: {alert: {host: all, code: network-mtu}, within: 30s}
  - qf: {say: status, ends: 1, mentions: ["network storage (MTU 1500)"], within: 10s}
  - qf: {say: host resume h1 --wait 75s}
  - qf: {say: vm migrate web h1 --wait 75s} # now the answers to the source are lost
  - heal: {host: h2}
  - wait: 10s
  - qf: status
expect:
  resets: none
  fenced: none
