tier: nightly
hosts: 2
profile: normal
recovery: restart
settings:
  hook: {mode: warn}
  alerts: {webhook: {url: 'http://127.0.0.1:8099/hook'}}
steps:
  - receive-webhooks: h1
  - shell: {on: h1, run: "truncate -s 1M /qf/vm/base.img /qf/vm/common.img; bash {here}/start.sh db 1"}
  - shell: {on: h2, run: "bash {here}/start.sh web 2"}
  - qf: {say: vm policy db --accept-risk, within: 15s}
  - qf: {say: vm policy web --accept-risk, within: 15s}
  - wait: 6s
  - qf: {say: status, within: 10s}
  - shell: {on: h2, run: virsh attach-disk web /qf/vm/db.qcow2 vdd --subdriver qcow2 --cache none}
  - await: {delivered: {host: h1, code: two-writers}, within: 10s}
  - qf: {say: status, ends: 2, mentions: [Data is being damaged now, VM db on h1, VM web on h2, both write path /qf/vm/db.qcow2]}
  - shell: {on: h2, run: virsh destroy web}
  - qf: {say: status, within: 10s}
  - shell: {on: h2, run: "bare-xml.sh db 1 | virsh create /proc/self/fd/0"}
  - qf: {say: status, ends: 2, mentions: [VM db on h1 and VM db on h2], lacks: [migrating], within: 10s}
expect:
  resets: none
