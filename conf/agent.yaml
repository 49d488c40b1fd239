# Quorumfence host agent: /etc/quorumfence/agent.yaml, one per host, readable by root only.
#
# All hosts of a cell use the same file, except for `host` and, where the hardware differs, `watchdog`. Unknown keys are
# refused, and an omitted key takes its default. A duration is a number and a unit (ms, s, m, h): 500ms, 1.5s, 1m30s.
# Check the file with `qf-agent --check`. The terms are defined in docs/reference/concepts.md.

# Name of the cell: the hosts that share storage and take over each other's VMs. It is written to every quorum storage,
# and the agent refuses a storage of another cell. Required.
cell: cell1

# Name of this host, as in `members`. If two hosts use one name, the second one cannot join. Required.
host: kvm1

# Preset for all deadlines: fast, normal or patient. Default: normal.
#             beat   suspect  self  act  watchdog  margin   from power loss to permit, by watchdog alone
#   fast      500ms  2s       6s    1s   2s        3s       15s
#   normal    1s     3s       10s   3s   5s        3s       30s
#   patient   2s     6s       25s   8s   10s       10s      65s
# Too fast: a host stops healthy VMs when storage and network both stall for longer than `self`. Too slow: the VMs of a
# dead host restart later.
profile: normal

# Each key overrides the profile. The agent refuses values that contradict each other, and logs the resulting failover
# time when it starts. A silent host with an armed watchdog counts as stopped after the watchdog deadline:
# 17s by default, or up to 24s if the watchdog's timeout cannot be lowered to 1s. `qf-agent config explain` prints both.
deadlines:
  # Heartbeat interval, 50ms to 10s. Too low: more load on storages and network, and a heartbeat may still be under way
  # when the next is due. Too high: all other deadlines must grow with it.
  beat: 1s
  # Silence on all storages and networks before peers suspect a host; at least 2 * beat. Too low: needless suspicions,
  # but no needless fencing. Too high: a failover begins later.
  suspect: 3s
  # Length of the lease. A host that reaches neither a storage majority nor a host majority for this long stops its VMs.
  # At least 4 * beat, and at least suspect + beat. Too low: a short outage of storage and network stops healthy VMs.
  # Too high: a failover takes longer.
  self: 10s
  # Time to stop the VMs before the watchdog resets the host. At least 200ms for stop-vms and for graceful-reboot, whose
  # whole shutdown must fit; not used by reboot. Too low: the host is reset although its VMs were about to stop.
  # Too high: a failover takes longer. A large VM needs more; `qf doctor` says how much.
  # Default: that of the profile; 1m with graceful-reboot.
  # act: 3s
  # Timeout to request from the watchdog; at least beat, and whole seconds for a device. Too low: the watchdog resets a
  # host that is only busy. Too high: a failover takes longer, by up to three times the difference.
  watchdog: 5s
  # Time for the reset itself, plus `flight`. Too low: a write of the dead host can land after its VM has started
  # elsewhere. Too high: a failover takes longer. The proof uses at least 3s, or watchdog + flight if the watchdog's
  # timeout cannot be lowered. The default grows with `flight`, up to 5s.
  margin: 3s

# Flight time: the longest time that an issued write may take to land. A host also waits this long after booting before
# it writes to the quorum storages. At most deadlines.margin. Too low: a late write from before a crash can overwrite a
# newer one. Too high: hosts join later after a boot. Default: 1s.
flight: 1s

# Largest rate error of a host's clock (CLOCK_MONOTONIC_RAW), in parts per million, 0 to 200000. Too low for the
# hardware: fencing by time is unsafe. Too high: it takes longer; the profiles' times hold up to 1000. Default: 1000.
rho: 1000

# enforce, or shadow. In shadow mode the agent reports what it would do, but stops no VM, fences no host and does not
# vote on fencing. Switch all hosts together, because a host in shadow mode is missing from the others' majorities.
# Default: enforce.
mode: enforce

# CloudStack's agent.properties. Its heartbeat settings apply wherever `selfFence` sets nothing. Default: not read.
# agentProperties: /etc/cloudstack/agent/agent.properties

# What this host does when its lease expires (docs/reference/self-fencing.md).
# `qf-agent config explain` shows each value and its source.
selfFence:
  # stop-vms         stop the protected VMs and keep the host up; if a VM survives, the watchdog resets the host (default)
  # freeze           pause all VMs behind a packet filter, and resume them if no peer has taken them over; otherwise
  #                  reset the host. Needs a watchdog and storage over IP; see docs/reference/freeze.md.
  # freeze-or-stop   the same, but a host that cannot freeze is no fault.
  #                  qf cell init gives it to a new cell with one network.
  # reboot           reset the host
  # graceful-reboot  shut down in order; the watchdog resets the host if that takes longer than deadlines.act, by
  #                  default a minute. Peers wait for that, so a failover takes that much longer.
  # restart-agent    restart the agent and libvirtd; the VMs keep running
  # log-only         raise an alert
  # none             do nothing
  # With the last three the host cannot fence itself: if it fails, its VMs need SSH or power fencing, or confirm-dead.
  action: stop-vms
  # What else stops VMs. An expired lease always concerns all protected VMs of the host.
  # all           nothing else (default)
  # lost-storage  if a VM's disk fails here while another host can use it, this host stops the VM, so that it can start
  #               there. Needs an action that stops VMs. `qf cell init` sets it; see docs/reference/vm-health.md.
  scope: all
  # With scope lost-storage: how long that must last, deadlines.self to 24h. Too low: VMs move for a passing fault.
  # Too high: they are without their disk that long. Default: 3m.
  # lostAfter: 3m
  # With scope lost-storage: what happens when requests to a VM's disk hang on this host only, instead of failing.
  # reset  the VMs that work migrate away. After lostAfter this host resets itself, so that the others can start
  #        elsewhere. See docs/reference/vm-health.md. (default)
  # alert  the VMs stay until you run `qf host fence`
  # hangingDisks: reset
  # on or off. With off, this host never fences itself, so it is never proven stopped by time; peers still fence it by
  # other methods. `qf cell disarm` has the same effect. An armed host stays armed until most hosts and most storages
  # have the change. Default: on.
  reaction: on
  # While no agent runs, a small stand-in process renews the lease over the network, so the VMs run on. With off, the
  # host loses its VMs once its agent has been away for deadlines.self. Default: on.
  standIn: on
  # Failed lease renewals in a row before the action runs, 1 to 600. It never shortens the lease. A larger value raises
  # deadlines.self to (consecutiveFailures + 1) * beat, and is refused if you set a shorter deadlines.self yourself.
  # Too low: no effect. Too high: the VMs of a dead host restart later. Default: as many as fit into deadlines.self.
  # consecutiveFailures: 9
  # After an action, this host does not fence itself again for this long, even across a reboot. After a reboot only the
  # uptime counts, not the wall clock. 1m to 24h for reboot, graceful-reboot and restart-agent (default 5m); 0s to 24h
  # for stop-vms (default 0s). Too low: the host acts again before the fault is repaired. Too high: if the host fails
  # meanwhile, its VMs need another fencing method.
  cooldown: 0s
  # What starts a reboot: watchdog, sysrq (the kernel, at once) or command. The watchdog follows in any case.
  # Default: watchdog.
  trigger: watchdog
  # The file to which trigger sysrq writes "b". Default: /proc/sysrq-trigger.
  sysrq: /proc/sysrq-trigger
  # Required by trigger command. Like every command here, it is an absolute path and its arguments, run without a shell.
  # rebootCommand: [/usr/sbin/reboot, --force]
  # The shutdown for graceful-reboot; killed after deadlines.act. Default: systemctl --no-block reboot.
  gracefulCommand: [/usr/bin/systemctl, --no-block, reboot]
  # The command for restart-agent; killed after 30s. Default: as shown.
  restartCommand:
    [/usr/bin/systemctl, --no-block, try-restart, libvirtd*.service, virtqemud*.service, quorumfence-agent.service]

# Where the agent reports that an alert begins or ends (codes: docs/reference/runbooks.md). You can use both receivers.
# Without any, alerts appear only in status, log and metrics. A delivery never delays the lease, and a failed one raises
# alert-undelivered.
alerts:
  # POSTs a JSON object: v, cell, host (the sender), code, text, subject (the host and vms that the alert concerns),
  # state (raised or cleared), at. Any 2xx status counts as delivered. tokenFile holds a bearer token. Logs show only the
  # URL's scheme, host and port. Default: none.
  # Each receiver gets the alerts in order. An alert whose text changes is raised again, with the same code and subject.
  # A cleared alert has the alarm's words in raisedText.
  # An alert that ended while the agent was down is cleared two minutes after the agent's start.
  # webhook: {url: "https://alerts.example.org/hook", tokenFile: /etc/quorumfence/alert.token}
  # Runs a program with the same JSON on standard input. Exit code 0 counts as delivered. Default: none.
  # Do not use mail or sendmail: under the unit's NoNewPrivileges the message stays in the queue, although the program
  # exits with 0. To send mail, see docs/guide/notifications.md.
  # command: [/usr/local/sbin/tell-operators]
  # Limit for one attempt, 100ms to 1m; the program is then killed. Too low: a slow receiver gets the alert twice.
  # Default: 5s.
  timeout: 5s
  # How long to retry an alert, 0s to 1h. The pauses double from 1s to 30s. Default: 2m.
  retryFor: 2m

# Your own check of this host, such as of its fans or memory errors: docs/reference/vm-health.md.
health:
  # Runs a program every 5s. It prints ok, avoid or drain, then an optional reason, and exits with 0. Default: none.
  # command: [/usr/local/sbin/check-hardware]
  # Limit for one run, 1s to 1m; the program is then killed, which only raises an alert. Too low: a slow check never
  # counts. Too high: a check that hangs is noticed later. Default: 10s.
  timeout: 10s

# How this host rejoins after it was fenced or fenced itself.
#   automatic  as soon as all its earlier VMs are stopped (default)
#   operator   it joins and votes, but starts no VM until you run `qf host release HOST --why TEXT`. The cell lacks its
#              capacity meanwhile.
rejoin: automatic

# The libvirt hook, which asks this agent before every VM start. It must also be installed: docs/reference/hook.md.
hook:
  # off      do not ask the agent (default)
  # warn     log a refusal, and start the VM anyway
  # enforce  fail the start if the agent refuses or does not answer; accept a migration only from the VM's owner
  mode: off
  # How long libvirt waits for the agent, 1s to 1m. With `enforce`, slow storage extends it up to 2m. Too low: starts are
  # refused while the watchdog is being armed. Too high: if the agent hangs, starts and `virsh list` wait that long.
  # Default: 15s.
  deadline: 15s
  # Where the agent stores these settings for the hook, which also needs them before the agent has started. Use a local
  # disk. Another path needs `qf-hook --conf PATH`. Default: /var/lib/quorumfence/hook.
  file: /var/lib/quorumfence/hook

watchdog:
  # device    a hardware or hypervisor watchdog; softdog only with `accept`
  # none      no watchdog, so this host is never proven stopped by time
  # fifo-lab  a FIFO that the test lab reads; it protects nothing outside the lab
  # Required.
  kind: device
  # Path of the device or FIFO. Default for a device: /dev/watchdog.
  device: /dev/watchdog
  # `softdog` accepts the kernel's software watchdog, which is otherwise refused. A locked-up CPU can keep softdog from
  # resetting the host, and a VM may then run twice. Default: not accepted.
  # accept: softdog

# Directory on tmpfs for state that must not survive a reboot: the keeper's page, storage locks, promises and start
# barriers. Default: /run/quorumfence.
run: /run/quorumfence

# Directory of the agent's journal, on a local disk. While that disk is slow or full, the agent writes below `run`.
# Default: /var/lib/quorumfence/journal.
journal: /var/lib/quorumfence/journal

# Names of the networks between the hosts, one to four. A host is suspected only if it is silent on all of them and on
# the storages. With a single network, one switch fault leaves only the storages. Required.
planes: [management, storage]

# Every host of the cell, in the same order on all hosts. The position is the host's slot on the storages, so append new
# hosts at the end. The limit is storage-init --capacity (default 64). Required. To add or remove a host while the cell
# runs, see docs/reference/members.md.
members:
  - host: kvm1
    # Its address on each network in `planes`.
    addresses: {management: 192.0.2.11, storage: 198.51.100.11}
    # true for a host that was removed from the cell. Its entry only keeps its position, and needs no addresses or ssh.
    # Default: false.
    removed: false
    # How peers reach this host for SSH fencing. Without this section they use the other fencing methods.
    ssh:
      # Peers try all of them.
      addresses: [192.0.2.11, 198.51.100.11]
      # Default: 22.
      port: 22
      # The account that runs the fence helper; the package creates quorumfence-fence. Default: root.
      user: quorumfence-fence
      # The host's public key, from /etc/ssh/ssh_host_ed25519_key.pub. Peers refuse any other key. Required.
      hostKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIB+MJ0EyRRMp42Q6d3btZd2YbP70qIAb1SoZtYBA4MBB"
  - host: kvm2
    addresses: {management: 192.0.2.12, storage: 198.51.100.12}
    ssh:
      addresses: [192.0.2.12, 198.51.100.12]
      user: quorumfence-fence
      hostKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINqlaUWj8iPNPHQ5gFCtAO54XFfW3DF8eHSc5idZlR+A"
  - host: kvm3
    addresses: {management: 192.0.2.13, storage: 198.51.100.13}
    ssh:
      addresses: [192.0.2.13, 198.51.100.13]
      user: quorumfence-fence
      hostKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEGSzGZD+3m9uxuec12/VA00MqVwqvMBtZRiCVoasjf9"

# Quorum storages, 1 to 5, preferably an odd number, on systems that do not fail together. Format them once with
# storage-init. While a majority is lost, VMs keep running but nothing fails over. Required.
storages:
  # A file on a shared mount. Before each operation the agent checks that `mount` is mounted, so that no heartbeat goes
  # to the local directory beneath it.
  - id: s1
    # file, block, rados or etcd. Default: file or block, depending on the path.
    # kind: file
    path: /srv/quorum1/quorumfence.cell
    mount: /srv/quorum1
    # Silence before the alert storage-lost; at least deadlines.suspect. Default: 2 * deadlines.suspect.
    # warnAfter: 30s
    # Replaces selfFence.lostAfter for VM disks below `mount` or `vmDisks`.
    # lostAfter: 3m
    # Further files, devices or directories that fail together with this storage. Default: none.
    # vmDisks: [/dev/vg_san1]
    # on: its silence raises no alert and stops no VM. It still counts towards the quorum. Default: off.
    maintenance: off
  - id: s2
    path: /srv/quorum2/quorumfence.cell
    mount: /srv/quorum2
  # A dedicated shared block device. Use a name that never moves to another disk.
  - id: s3
    path: /dev/disk/by-id/wwn-0x600140500000000000000000000000003
  # Without a shared disk: an object in Ceph, or keys in etcd. docs/reference/storages.md lists their settings.
  # - {id: s4, kind: rados, pool: quorum}
  # - {id: s5, kind: etcd, endpoints: ["https://10.0.2.1:2379", "https://10.0.2.2:2379", "https://10.0.2.3:2379"]}

# The same on every host.
ports:
  # The agent's HTTPS API, for coordinators and peers. Default: 7443.
  http: 7443
  # UDP heartbeats between hosts. Default: 7444.
  datagram: 7444
  # Hazelcast over mutual TLS, for membership hints and the fencing lock. Default: 5701.
  cluster: 5701

security:
  # The cell's key: one line of 64 hex digits (openssl rand -hex 32), the same on all hosts. Anyone who has it can forge
  # heartbeats.
  macKeyFile: /etc/quorumfence/mac.key
  # Up to 4 further keys to accept while the cell changes its key (docs/reference/security.md). The agent cannot read
  # data that was written with a key that is not listed. Default: none.
  # acceptedMacKeyFiles: [/etc/quorumfence/mac.key.new]
  # PEM files, the key as PKCS#8. A cell has one authority. The certificate's CN and DNS name must equal `host`.
  tls:
    ca: /etc/quorumfence/tls/ca.pem
    certificate: /etc/quorumfence/tls/host.pem
    key: /etc/quorumfence/tls/host.key

# How this host fences a suspected host over SSH.
ssh:
  # Private key. Without it this host does no SSH fencing. Default: none.
  keyFile: /etc/quorumfence/ssh.key
  # Limit for the TCP connection, and again for key exchange and login; 100ms to 1m, and below commandTimeout. Too low: a
  # busy host counts as unreachable. Too high: a silent host is tried less often. Default: 1500ms; 3s in profile patient.
  connectTimeout: 1500ms
  # Limit from login to the complete answer, 4s to 1m; the fence helper needs up to 4s. If you raise the timeouts,
  # 2 * connectTimeout + commandTimeout must not exceed the watchdog deadline plus deadlines.watchdog. Only the next SSH
  # attempt waits for it, because fencing methods run in parallel. Default: 6s; 10s in profile patient.
  commandTimeout: 6s
  # off  peers fence a silent host only after its lease, so an outage shorter than the lease minus two beats stops no VM
  # on   peers stop its VMs over SSH after deadlines.suspect: failover is faster, but a short outage can stop VMs
  # Default: off.
  early: off

libvirt:
  # libvirt, or process, which treats plain processes as VMs so that `./qf demo` needs neither root nor libvirt.
  # Default: libvirt.
  driver: libvirt
  # Driver process protects nothing, so it needs `loopback-demo` here, and all addresses in 127.0.0.0/8.
  # Default: not accepted.
  # accept: loopback-demo
  # Default: qemu:///system.
  uri: qemu:///system
  # Interval between full VM lists, in addition to libvirt's events; 200ms to 1m. Too low: load on libvirtd. Too high:
  # heartbeats carry an outdated list. Default: 2s.
  poll: 2s
  # Only for driver process: the executable whose processes count as VMs. Default: qf-loopvm.
  # program: qf-loopvm

# The storm guard: how many hosts may be fenced within a window before an operator must confirm.
storm:
  # 0 allows a third of the hosts, at least one, and counts only fencing that can harm a running host: a host that fences
  # itself is always proven after its lease. Above 0, every fenced host counts; the maximum is the number of hosts minus
  # one. Too high: a fault of a core switch or a storage can fence most of the cell. Default: 0.
  limit: 0
  # 1s to 24h. Default: 10m.
  window: 10m

# Power fencing. It needs the ClusterLabs fence agents (Debian: fence-agents) and a watchdog on this host. Use the same
# section on every host.
power:
  # Directory of the fence agents. Default: /usr/sbin.
  agents: /usr/sbin
  # Longest time that a device may still act on a command after the fence agent has exited; from `flight` to 1m. ipmitool
  # repeats a request for about 4s, and a controller may act a second later; add the off-delay of a PDU. Too low: a late
  # command can power off a host that is booting again. Too high: power fencing takes that much longer.
  # The two statuses that prove a host off are also this far apart. While the key is not set, they are only `flight` apart
  # for an IPMI BMC that was sent no command. Default: 5s, or `flight` if that is longer.
  # flight: 5s
  # Limit for one call to a device, 1s to 1m. Each level has all of it. Too low: a slow device fails, as
  # `qf power check` shows. Too high: a dead device is waited for, though fencing by time is never delayed. Default: 8s.
  timeout: 8s
  # Interval between status checks of all devices, 10s to 1h. A device that does not answer, or reports a running host as
  # off, raises the alert power-device. A failed check is repeated after 1m to 15m. Too low: the logins fill the BMCs'
  # logs. Too high: a broken device is noticed late, and a BMC's restart not at all. Default: 1m.
  check: 1m
  # Whether the peer that has switched a host off switches it on again once, after the proof. Otherwise the host stays
  # off until you switch it on. Default: false; `qf cell init` sets true.
  switchOn: false
  # Each host has one to four levels of one to eight devices. The devices of a level together cut the host's power, so a
  # host with two power supplies has two devices in one level. If a level fails, the next is tried. A device with the
  # same agent and parameters may appear only once. Default: no devices.
  hosts:
    - host: kvm1
      levels:
        - devices:
            # The fence agent. `fence_ipmilan -o metadata` lists its parameters; leave out passwords and the action.
            - agent: fence_ipmilan
              # Default: none.
              parameters: {ip: 10.9.0.1, username: fence, lanplus: "1", privlvl: operator}
              # A file whose first line is the password, read at each call. Or use passwordCommand, which must print it
              # within 2s. The fence agent gets it on standard input only. Default: none.
              passwordFile: /etc/quorumfence/bmc-kvm1
              # passwordCommand: [/usr/local/bin/secret, bmc-kvm1]
              # The parameter that takes the password. Default: password.
              passwordName: password

# Puts a fenced host on Ceph's blocklist before its VMs start elsewhere (docs/reference/ceph.md). Needs librbd. Use the
# same section on every host. Default: off.
# cephBlocklist: # on if this section is present
#   # Every member, with every address from which it reaches Ceph.
#   hosts:
#     - {host: kvm1, addresses: [10.0.2.1]}
#   # Defaults: as shown, and Ceph's search path for the keyring.
#   cephConf: /etc/ceph/ceph.conf
#   user: quorumfence
#   keyring: /etc/ceph/ceph.client.quorumfence.keyring
#   # For one read of the cell record and one Ceph command together, 2s to 2m. Too low: slow monitors or storages block
#   # failovers. Too high: a fenced host that has rejoined waits that long before it starts VMs. Default: 10s.
#   timeout: 10s
#   # Where a host's VMs write only through librbd, its entry proves them gone as soon as its reset is due. If that is
#   # late, the old guests keep their network until the watchdog deadline, so turn it off if guests mount shared
#   # storage themselves. Default: true.
#   earlyProof: true
#   # Marks a host's OSDs down once its fence device reports off, which shortens the stall of all guests. The Ceph user
#   # needs `allow command "osd down"`. Default: false.
#   markOsdsDown: false

# When SSH fencing and power fencing begin, counted from the moment at which the fence claim blocks the suspect's lease
# renewals. They run in parallel. The other methods (host-says, reborn, poison-pill, time) only wait, and have no settings.
ladder:
  siblingSsh:
    # Delay before the first attempt, 0s to 1h. Default: 0s.
    after: 0s
    # Give up after this long, at most 1h; 0s means never. Default: 0s.
    atMost: 0s
  power:
    # As for siblingSsh. With `after: 6s`, a host that SSH fencing can stop is not powered off. An off must begin before
    # the watchdog's proof, which by default comes 7s after the lease. Default: 0s.
    after: 0s
    atMost: 0s
  # Overrides for single hosts; they also override `profiles`. Default: none.
  hosts:
    - host: kvm1
      siblingSsh:
        # Default: as above.
        after: 0s
        atMost: 0s
      power:
        # Default: as above.
        after: 2s
        atMost: 0s

# Overrides of `ssh` and `ladder` for each profile, so that one file can serve hosts with different profiles. The agent
# checks all of them and uses those of its own profile. Default: none.
profiles:
  # fast: {ssh: {connectTimeout: 1s}}
  # normal: {ladder: {power: {after: 2s}}}
  patient:
    ssh:
      # Default: ssh.connectTimeout.
      connectTimeout: 3s
      # Default: ssh.commandTimeout.
      commandTimeout: 10s
    ladder:
      siblingSsh:
        # Default: ladder.siblingSsh.
        after: 0s
        atMost: 0s
      power:
        # Default: ladder.power.
        after: 6s
        atMost: 0s
