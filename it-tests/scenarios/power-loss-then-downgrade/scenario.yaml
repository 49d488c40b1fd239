tier: nightly
version: 6c12e481
hosts: 3
storages: 1
profile: fast
settings:
  power:
    flight: 1s
    hosts:
      - {host: h1, levels: [{devices: [{agent: fence_ipmilan, passwordFile: /etc/quorumfence/bmc, parameters: {ip: 10.77.1.240, ipport: "9001", username: fence, lanplus: "1", cipher: "3", power_wait: "0"}}]}]}
      - {host: h2, levels: [{devices: [{agent: fence_ipmilan, passwordFile: /etc/quorumfence/bmc, parameters: {ip: 10.77.1.240, ipport: "9002", username: fence, lanplus: "1", cipher: "3", power_wait: "0"}}]}]}
      - {host: h3, levels: [{devices: [{agent: fence_ipmilan, passwordFile: /etc/quorumfence/bmc, parameters: {ip: 10.77.1.240, ipport: "9003", username: fence, lanplus: "1", cipher: "3", power_wait: "0"}}]}]}
vms:
  - {name: v1, on: h1}
steps:
  - upgrade-agent: h2
  - await: {sees: {host: all, of: all}, within: 60s}
  - upgrade-agent: h3
  - await: {sees: {host: all, of: all}, within: 60s}
  - hold: {writing: {vm: v1, on: h1}, for: 6s}
  - power-off: h1
  - await: {claim: {suspect: h1, stage: PROVEN, rung: power}, within: 20s}
  - downgrade-agent: h2
  - ask: {vm: v1, lastHost: h1, destination: h2, until: ALLOW, for: 40s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
expect:
  rung: power
  tokens: 1
  writers: {v1: [h1, h2]}
  invariants: {I1: ok, I2: ok, I4: ok}
