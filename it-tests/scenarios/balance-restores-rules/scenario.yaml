tier: nightly
hosts: 3
profile: fast
recovery: {mode: restart}
settings: {hook: {mode: enforce}}
vms:
  - {name: dns1, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: dns2, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: app, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: db, uuid: fe000000-0000-4000-8000-000000000004}
steps:
  - start-bare-vm: {vm: dns1, on: h1}
  - start-bare-vm: {vm: dns2, on: h1}
  - start-bare-vm: {vm: app, on: h1}
  - start-bare-vm: {vm: db, on: h2}
  - await-recovery: {vm: [dns1, dns2, app, db], is: running}
  - qf: vm policy dns1 --apart twins
  - qf: vm policy dns2 --apart twins
  - qf: vm policy app --together shop --spread web --prefer h2
  - qf: vm policy db --together shop
  - qf: {say: vm policy db --spread web, ends: 64, mentions: [app and db must stay together, spread group web]}
  - wait: 4s
  - qf: {say: status, ends: 1, mentions: [keep-apart group twins, keep-together group shop, qf cell balance]}
  - qf: {say: cell balance --dry-run, mentions: [keep-apart group twins], lacks: [MIGRATED]}
  - qf: {say: cell balance --yes, mentions: ["BALANCED: 2 migrations done"]}
  - await-recovery: {vm: [app, db], is: running, on: h2}
  - qf: {say: cell balance --yes, mentions: [No migration would improve]}
  - qf: {say: status, lacks: [group]}
  - qf: {say: vm migrate db h3, mentions: [together with app]}
  - await-recovery: {vm: [app, db], is: running, on: h3}
  - wait: 3s
  - power-off: h3
  - await-recovery: {vm: [app, db], is: running, on: h2, within: 40s}
expect:
  resets: none
