tier: nightly
hosts: 3
profile: fast
version: fe2305f0
recovery: {mode: restart, memoryCommitPercent: 300}
vms:
  - {name: db, uuid: fe000000-0000-4000-8000-000000000001}
steps:
  - limit-memory: {host: all, mib: 1536, system-mib: 640}
  - upgrade-agent: h1
  - await: {phase: {host: h1, is: JOINED}, within: 60s}
  - start-bare-vm: {vm: db, on: h1, mib: 1024, balloon-mib: 256, policy: "prefer='h3'"}
  - await-recovery: {vm: db, is: running}
  - shell: {on: [h2, h3], run: "grep -rq 'policy prefer' /var/lib/quorumfence/vm-catalog", within: 30s}
  - await: {armed: h1}
  - wait: 2s
  - stop-coordinator: 1
  - power-off: h1
  - start-coordinator: 1
  - await-recovery: {vm: db, is: running, on: h3, within: 60s}
expect:
  resets: none
