tier: nightly
hosts: 2
recovery: restart
settings:
  hook: {mode: enforce}
  alerts: {webhook: {url: 'http://127.0.0.1:8099/hook'}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: db, uuid: fe000000-0000-4000-8000-000000000002}
steps:
  - receive-webhooks: all
  - start-bare-vm: {vm: db, on: h2}
  - await-recovery: {vm: db, is: running}
  - shell: {on: h2, run: "cd /var/lib/quorumfence/vm-catalog/* && mkdir -p entry.new/in-the-way && echo spoiled", mentions: [spoiled], within: 10s}
  - start-bare-vm: {vm: web, on: h1}
  - qf: {say: status, ends: 1, mentions: ["h2 cannot keep the VM catalog on its disk", entry.new, job-failing], within: 60s}
  - await: {delivered: {host: h1, code: job-failing}, within: 10s}
  - qf: {say: recovery, mentions: ["h2 has a failing job"], within: 15s}
  - power-off: h1
  - await-recovery: {vm: web, is: running, on: h2}
  - shell: {on: h2, run: "rm -r /var/lib/quorumfence/vm-catalog/*/entry.new"}
  - qf: {say: status, ends: 1, lacks: [job-failing], within: 30s}
expect:
  resets: none
  fenced: h1
