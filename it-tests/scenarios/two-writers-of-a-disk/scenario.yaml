tier: nightly
hosts: 2
profile: normal
recovery: restart
settings:
  hook: {mode: warn}
  alerts: {webhook: {url: 'http://127.0.0.1:8099/hook'}}
vms: [{name: db, uuid: fe000000-0000-4000-8000-000000000001}]
steps:
  - receive-webhooks: h1
  - shell: {on: h1, run: "truncate -s 1M /qf/vm/base.img /qf/vm/common.img; bash {here}/start.sh db 1"}
  - shell: {on: h2, run: "bash {here}/start.sh web 2"}
  - qf: {say: vm policy db --accept-risk, within: 15s}
  - qf: {say: vm policy web --accept-risk, within: 15s}
  - wait: 6s
  - qf: {say: status, within: 10s}
  - shell: {on: h2, run: "bare-xml.sh db 1 | virsh create /proc/self/fd/0"}
  - qf: {say: status, ends: 2, mentions: [Quorumfence has paused VM db on h2], lacks: [migrating], within: 10s}
  - shell: {on: h2, run: virsh destroy db}
  - qf: {say: status, within: 20s}
  - await-recovery: {vm: db, is: running, on: h1}
  # A disabled cell only reports.
  - shell: {on: h2, run: qf-agent cell disable --by ann, within: 60s}
  - shell: {on: h2, run: virsh attach-disk web /qf/vm/db.qcow2 vdd --subdriver qcow2 --cache none}
  - await: {delivered: {host: h1, code: two-writers}, within: 10s}
  - qf: {say: status, ends: 2, mentions: [Data is being damaged now, VM db on h1, VM web on h2, both write path /qf/vm/db.qcow2]}
  - shell: {on: h2, run: virsh domstate web, mentions: [running]}
expect:
  resets: none
  invariants: {I1: violated}
