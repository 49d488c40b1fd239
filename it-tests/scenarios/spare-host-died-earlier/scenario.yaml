tier: nightly
hosts: 3
storages: 3
settings: {storm: {limit: 2}, hook: {mode: enforce, deadline: 4s}}
vms: [{name: v1, on: h1}]
steps:
  - power-off: h3
  - wait: 20s
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: 40s}
expect: {decision: ALLOW}
