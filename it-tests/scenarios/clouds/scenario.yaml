tier: nightly
hosts: 3
storages: 3
settings: {hook: {mode: enforce}}
vms: [{name: v1, on: h1}]
steps:
  - cloud: {call: kvmheartbeat, host: h1, fenced: false}
  - cloud: {call: kvmvmactivity, host: h1, fenced: false}
  - cloud: {call: zstack, host: h1, vm: v1, fenced: false}
  - cloud: {call: opennebula, host: h1, fenced: false}
  - cloud: {call: pacemaker-vms-only, host: h1, fenced: false}
  - power-off: h1
  - cloud: {call: kvmvmactivity, host: h1, fenced: false}
  - cloud: {call: opennebula, host: h1}
  - cloud: {call: zstack, host: h1, vm: v1}
  - cloud: {call: kvmheartbeat, host: h1}
  - cloud: {call: kvmsmpheartbeat, host: h1}
  - cloud: {call: kvmvmactivity, host: h1}
  - cloud: {call: pacemaker, host: h1, fenced: false}
  - cloud: {call: pacemaker-vms-only, host: h1}
  - virsh: {on: h2, vm: v1, say: "create {xml}"}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - cloud: {call: zstack, host: h1, vm: v1, fenced: false}
expect: {fenced: h1, writers: {v1: [h1, h2]}}
