tier: nightly
hosts: 2
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms:
  - {name: db, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: web, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - shell: {on: h1, run: "start-small-vm.sh db fe000000-0000-4000-8000-000000000001; start-small-vm.sh web fe000000-0000-4000-8000-000000000002"}
  - await-recovery: {vm: [db, web], is: running, on: h1}
  - wait: 4s
  # The manual allows to stop an agent for as long as one likes. The lab has no orderly stop.
  - kill-agent: {host: h1, keep-down: true}
  - shell: {on: h1, run: virsh -q blockcopy db vda /qf/vm/new.qcow2 --format qcow2 --transient-job --wait --pivot}
  - write-disk: {vm: db, on: h1}
  # libvirt writes the status of every VM again when it starts.
  - kill-libvirtd: h1
  - start-libvirtd: h1
  - wait: 5s
  - power-off: h1
  - await-recovery: {vm: web, is: running, on: h2, within: 90s}
  - await-recovery: {vm: db, is: held, mentions: [while the agent there was away]}
  - hold: {no-process: {vm: db, on: h2}, for: 5s}
  - start-agent: h1
  - power-on: h1
  - await-recovery: {vm: db, is: running, within: 90s}
  - {check-disk: {vm: db, on: all}, as: has-its-data}
expect:
  resets: none
