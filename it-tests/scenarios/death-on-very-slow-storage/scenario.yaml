tier: nightly
hosts: 3
storages: 3
profile: normal
vms: [{name: v1, on: h1}]
steps:
  - slow: {host: all, storage: all, by: 1s}
  - wait: 12s
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, for: 150s}
expect: {decision: ALLOW, within: {seconds: 90, of: power-off}, self-fenced: none}
