tier: nightly
hosts: 3
storages: 3
profile: normal
vms: [{name: v1, on: h1}]
steps:
  - slow: {host: all, storage: all, by: 100ms}
  - wait: 5s
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: 90s}
expect: {decision: ALLOW, within: {seconds: 36, of: power-off}, self-fenced: none}
