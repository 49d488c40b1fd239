tier: nightly
hosts: 3
storages: 3
vms: [{name: v1, on: h1}]
steps:
  - power-off: h3
  - wait: 5s
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 1s, until: REFUSE, for: 10s}
expect: {decision: REFUSE, reason: host-alive}
