tier: extended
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
  - power-off: h1
  - ask: {vm: v1, lastHost: h1, destination: h2, wait: 20s}
  - await: {writing: {vm: v1, on: h2}, within: 30s}
  - hold: {writing: {vm: v1, on: h2}, for: 5s}
expect:
  decision: ALLOW
  reason: power
  within: {seconds: 5, of: power-off}
  fenced: h1
  rung: power
  tokens: 1
  permits: 1
  writers: {v1: [h1, h2]}
  writing: {v1: h2}
  order:
    - h1 stopped writing v1
    - answered ask ALLOW
    - h2 redeemed the permit
    - h2 started writing v1
  invariants: {I1: ok, I2: ok, I4: ok, I7: ok, I8: ok}
