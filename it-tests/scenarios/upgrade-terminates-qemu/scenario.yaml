tier: nightly
hosts: 2
recovery: restart
settings: {hook: {mode: enforce}}
vms:
  - {name: web, uuid: fe000000-0000-4000-8000-000000000001}
  - {name: db, uuid: fe000000-0000-4000-8000-000000000002}
  - {name: int, uuid: fe000000-0000-4000-8000-000000000003}
  - {name: hup, uuid: fe000000-0000-4000-8000-000000000004}
  - {name: kill, uuid: fe000000-0000-4000-8000-000000000005}
  - {name: transient, uuid: fe000000-0000-4000-8000-000000000006}
  - {name: quit, uuid: fe000000-0000-4000-8000-000000000007}
  - {name: destroyed, uuid: fe000000-0000-4000-8000-000000000008}
  - {name: halted, uuid: fe000000-0000-4000-8000-000000000009}
steps:
  - shell: {on: h1, run: "bash {here}/end.sh start"}
  - await-recovery: {vm: [web, db, int, hup, kill, transient, quit, destroyed, halted], is: running}
  # libvirt sends its events.
  - shell: {on: h1, run: "bash {here}/end.sh signal; bash {here}/end.sh stop"}
  - shell: {on: h1, run: "bash {here}/end.sh check", within: 30s}
  - await-recovery: {vm: [web, db, int, hup, kill, transient], is: running}
  - qf: {say: recovery, lacks: [quit, destroyed, halted], within: 5s}
  - shell: {on: h1, run: "bash {here}/end.sh check"}
  # The states are left, and the log of the transient VM.
  - shell: {on: h1, run: "bash {here}/end.sh start"}
  - await-recovery: {vm: [web, db, int, hup, kill, transient, quit, destroyed, halted], is: running}
  - kill-agent: {host: h1, keep-down: true}
  - shell: {on: h1, run: "bash {here}/end.sh signal; bash {here}/end.sh stop"}
  - start-agent: h1
  - shell: {on: h1, run: "bash {here}/end.sh check", within: 30s}
  - await-recovery: {vm: [web, db, int, hup, kill, transient], is: running}
  - qf: {say: recovery, lacks: [quit, destroyed, halted], within: 5s}
  - shell: {on: h1, run: "bash {here}/end.sh check"}
  # Only the logs are left. They cannot show that an unnamed sender was not the earlier libvirtd.
  - shell: {on: h1, run: "bash {here}/end.sh start"}
  - await-recovery: {vm: [web, db, int, hup, kill, transient, quit, destroyed, halted], is: running}
  - kill-agent: {host: h1, keep-down: true}
  - shell: {on: h1, run: "bash {here}/end.sh signal named; bash {here}/end.sh stop"}
  - kill-libvirtd: h1
  - start-libvirtd: h1
  - start-agent: h1
  - shell: {on: h1, run: "bash {here}/end.sh check", within: 30s}
  - await-recovery: {vm: [web, db, int, hup, kill, transient], is: running}
  - qf: {say: recovery, lacks: [quit, destroyed, halted], within: 5s}
  - shell: {on: h1, run: "bash {here}/end.sh check"}
  # libvirtd is down.
  - kill-libvirtd: h1
  - shell: {on: h1, run: "bash {here}/end.sh signal"}
  - start-libvirtd: h1
  - shell: {on: h1, run: "bash {here}/end.sh check", within: 30s}
  - await-recovery: {vm: [web, db, int, hup, kill, transient], is: running}
  - qf: {say: recovery, lacks: [quit, destroyed, halted], within: 5s}
  - shell: {on: h1, run: "bash {here}/end.sh check"}
expect:
  resets: none
  fenced: none
