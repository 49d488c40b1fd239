tier: nightly
hosts: 3
storages: 3
host-settings:
  h1:
    selfFence: {action: log-only}
    alerts: {webhook: {url: 'http://127.0.0.1:8099/hook'}}
vms:
  - {name: v1, on: h1}
steps:
  - receive-webhooks: h1
  - stop-sshd: h1
  - together:
      - cut: {host: h1, planes: all}
        as: cut
      - hang: {host: h1, storage: all}
  - hold: {writing: {vm: v1, on: h1}, for: 18s}
  - await: {delivered: {host: h1, code: no-lease}, within: 5s}
  - shell: {on: h1, run: "cat /var/lib/quorumfence/journal/raised-alerts.json", mentions: [no-lease]}
  - ask:
      vm: v1
      lastHost: h1
      destination: h2
      wait: 3s
      expect: {decision: REFUSE, reason: no-time-proof, mentions: no permit by time ever; selfFence.action is log-only}
expect:
  decision: REFUSE
  fenced: none
  self-fenced: none
  resets: none
  permits: 0
  writers: {v1: [h1]}
  writing: {v1: h1}
  invariants: {I1: ok, I8: ok}
