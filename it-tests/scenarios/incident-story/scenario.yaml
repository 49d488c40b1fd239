tier: nightly
recovery: restart
profile: normal
settings: {hook: {mode: enforce}}
vms:
  - {name: web, on: h1}
  - {name: app, on: h1}
  - {name: db, on: h1}
  - {name: mail, on: h1}
steps:
  - await-recovery: {vm: [web, app, db, mail], is: running}
  - qf: {say: status, mentions: [HEALTHY, All 3 hosts are up. 4 VMs are running.], within: 20s}
  - qf: vm policy db --hosts h1
  - break-vm: {vm: mail, on: [h2, h3]}
  - wait: 5s
  - power-off: h1
  - qf:
      say: status
      ends: 2
      within: 15s
      mentions: [": h1 failed", "s ago. 3 VMs restart in about", "s, 1 will not be restarted.", do not start its VMs by hand]
  - await-recovery: {vm: mail, is: held, within: 90s}
  - qf:
      say: status
      ends: 2
      within: 20s
      lacks: [5f000000, permit, Exception, At risk]
      mentions:
        - >-
          ago and is fenced. 2 VMs moved, 2 are down.
          Next: Make one of those hosts available, or allow more with qf vm policy db --hosts LIST.
          Down:
          db (was on h1): Its policy allows only h1.
          Next: Make one of those hosts available, or allow more with qf vm policy db --hosts LIST.
          mail (was on h1):
        - "/var/log/libvirt/qemu/mail.log: Is a directory (failed 2 times on h2 and 2 times on h3)."
        - >-
          Next: Fix the cause that libvirt gives, then run qf vm retry mail.
          Hosts:
          h1 is fenced: its watchdog deadline passed.
          Next: Boot h1 when it is ready. It rejoins by itself.
  - qf:
      say: explain vm mail
      within: 5s
      lacks: [Exception]
      mentions:
        - "mail is down. It last ran on h1. Reason:"
        - No heartbeat from h1 on any storage or network.
        - "h1 is fenced: its watchdog deadline passed."
        - It got a permit to start on h2.
        - "The start on h2 failed:"
        - "The start on h3 failed:"
        - "It stays down. Reason:"
  - qf: {say: explain vm web, mentions: [web is running on h, It got a permit to start on h, It was on h1.]}
  - qf: {say: explain host h1, mentions: ["2 VMs moved, 2 are down.", "db is down: Its policy allows only h1."]}
  - shell:
      on: [h2, h3]
      run: cat /var/log/qf/agent.log
      lacks: ["Exception", "alert recovery-at-risk: VMs may not come back after the loss of their host: app"]
      mentions:
        - "h1 is suspected: no heartbeat on storage for"
        - Recovery could not start VM mail
        - "mail.log: Is a directory"
  - shell: {host-of: web, run: cat /var/log/qf/agent.log, mentions: [", last on h1, may start on h", Recovery started VM web]}
  - power-on: h1
  - await-recovery: {vm: [db, mail], is: running, on: h1, within: 60s}
  - qf: {say: explain vm mail, mentions: ["It runs again, on h1."], within: 10s}
  - qf: {say: status, ends: 1, mentions: [All 3 hosts are up. 4 VMs are running., "db (on h1)"], lacks: ["mail (on h1)"], within: 20s}
expect:
  fenced: [h1]
