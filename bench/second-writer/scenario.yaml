# From attach-disk until the second writer is paused, with 2 and with 90 VMs on its host. See ../README.md.
tier: nightly
hosts: 2
storages: 3
profile: patient
recovery: restart
settings: {hook: {mode: enforce}}
steps:
  - shell: {on: h1, run: start-small-vm.sh db fe000000-0000-4000-8000-000000000001}
  - shell: {on: h2, run: "bash {here}/plugs.sh start 2 3"}
  - wait: 5s
  - shell: {on: h2, run: "bash {here}/plugs.sh measure", within: 100s}
  - shell: {on: h2, run: "bash {here}/plugs.sh start 4 91", within: 300s}
  - wait: 20s
  - shell: {on: h2, run: "bash {here}/plugs.sh measure", within: 100s}
  - shell: {on: h2, run: virsh list --state-paused --name, lacks: [vm]}
expect:
  resets: none
