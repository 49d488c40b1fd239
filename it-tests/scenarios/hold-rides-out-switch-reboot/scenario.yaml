tier: nightly
recovery: restart
profile: normal
settings: {hook: {mode: enforce}, selfFence: {scope: lost-storage}}
vms: [{name: v1, on: h1}, {name: v2, on: h2}, {name: v3, on: h3}]
steps:
  - await-recovery: {vm: [v1, v2, v3], is: running}
  - shell: {on: all, run: "cat /run/libvirt/qemu/v?.pid >/run/qemu-pids"}
  - qf: {say: cell hold --for 15m --why switch, mentions: [ON HOLD until, "confirmed by h1, h2 and h3"]}
  - qf: {say: status, ends: 1, within: 10s, mentions: ["min: the cell is on hold.", The hold ends in], lacks: [survives]}
  - together:
      - cut: {host: all}
      - hang: {host: all, storage: all}
      - hang: {host: all, storage: vm}
  - wait: 40s
  - qf: {say: status, ends: 2, mentions: [Failover is suspended]}
  - together:
      - heal: {host: h1}
      - mend: {host: h1, storage: all}
      - mend: {host: h1, storage: vm}
  - wait: 10s
  - together:
      - heal: {host: h2}
      - mend: {host: h2, storage: all}
      - mend: {host: h2, storage: vm}
  - wait: 25s
  - qf: {say: status, ends: 1, within: 20s, mentions: [h3 fell silent, may still be running], lacks: [survives]}
  - qf: {say: cell hold --for 1h, ends: 3, mentions: ["h3: the agent does not answer", Nothing was changed.]}
  - together:
      - heal: {host: h3}
      - mend: {host: h3, storage: all}
      - mend: {host: h3, storage: vm}
  - qf: {say: status, ends: 1, within: 40s, mentions: [All 3 hosts are up. 3 VMs are running.]}
  - shell: {on: all, run: "cmp /run/libvirt/qemu/v?.pid /run/qemu-pids"}
  - qf: {say: cell hold --for 75s, within: 20s}
  - power-off: h3
  - qf: {say: cell hold --release, ends: 3, mentions: ["h3: the agent does not answer", The other hosts are released.]}
  - qf: {say: status, ends: 1, within: 15s, mentions: [for h3. h1 and h2 are not on hold., h3 fell silent]}
  - qf: {say: explain host h3, mentions: [A hold suspends the failover of h3 until]}
  - hold: {no-claim: h3, for: 30s}
  - await-recovery: {vm: v3, is: running, on: [h1, h2], within: 120s}
  - qf: {say: status, ends: 1, within: 10s, mentions: [is fenced. 1 VM moved.], lacks: [suspended]}
expect:
  fenced: h3
  self-fenced: none
  resets: none
  tokens: 1
  writers: {v1: [h1], v2: [h2]}
  writing: {v1: h1, v2: h2}
  invariants: {I1: ok, I2: ok}
