tier: nightly
storages: 3
profile: normal
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: v1, on: h1}
steps:
  - save-storage: s3
  - lose-packets: {host: h1, percent: 30}
  - delay-packets: {host: h2, by: 200ms, jitter: 50ms}
  - slow: {host: all, storage: s2, by: 10ms, tail: 2s}
  - unmount: {host: h1, storage: s1}
  - await: {alert: {host: h1, code: storage-lost}, within: 30s}
  - heal: all
  - mend: {host: all, storage: all}
  - checkpoint: {within: 30s}
  - restore-storage: s3
  - await: {alert: {host: all, code: storage-lost}, within: 30s}
  - reinstall: h1
  - checkpoint: {lost: h1}
  - migrate-vm: {vm: v1, to: h2}
  - checkpoint: {within: 30s}
  - migrate-vm: {vm: v1, to: h1}
  - checkpoint: {within: 30s}
expect:
  self-fenced: none
  invariants: {I1: ok, I2: ok}
