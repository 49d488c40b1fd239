tier: nightly
recovery: restart
profile: normal
vms:
  - {name: a, on: h1, idle: 6}
steps:
  - vm-metadata: {vm: a1, on: h1, policy: "maxRestarts='1' hosts='h1'"}
  - await-recovery: {vm: a1, mentions: ['"maxRestarts":1']}
  - kill-agent: {host: h1, after: 1s}
  - stop-vm: {vm: a1, on: h1, how: kill}
  - await: {no-process: {vm: a1, on: h1}, within: 5s}
  - await: {process: {vm: a1, on: h1}, within: 45s}
  - await-recovery: {vm: a1, is: running}
  - stop-vm: {vm: a1, on: h1, how: kill}
  - await-recovery: {vm: a1, is: held, mentions: [crash-loop]}
  - await: {alert: {host: h1, code: recovery-held}, within: 10s}
  - fail: {host: h3, storage: vm, path: /a3.raw, error: ENOENT}
  - lock-disk: {vm: a2, on: all, for: 12s}
  - stop-vm: {vm: a2, on: h1, how: kill}
  - await-recovery: {vm: a2, mentions: [image-locked, Failed to get]}
  - await-recovery: {vm: a2, is: running, on: h1}
  - break-vm: {vm: a3, on: [h1, h2]}
  - stop-vm: {vm: a3, on: h1, how: kill}
  - await-recovery: {vm: a3, is: held, mentions: [2 times on h1, 2 times on h2, Is a directory, h3 does not see path /qf/vm/a3.raw]}
  - qf: {say: recovery, ends: 1, mentions: [crash-loop, start-failed]}
  - mend: {host: h3, storage: vm, path: /a3.raw}
  - qf: vm retry a1
  - await-recovery: {vm: a1, is: running}
  - await-recovery: {vm: a3, is: running, on: h3}
  - slow: {host: all, storage: all, by: 200ms}
  - wait: 5s
  - together:
      - stop-vm: {vm: a4, on: h1, how: kill}
      - stop-vm: {vm: a5, on: h1, how: kill}
  - stop-vm: {vm: a6, on: h1, how: kill}
  - await-recovery: {vm: a6, mentions: [storage-slow], within: 15s}
  - await-recovery: {vm: a6, is: running, within: 60s}
expect:
  fenced: none
