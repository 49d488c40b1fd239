# Quorumfence host agent. One file per host, /etc/quorumfence/agent.yaml, root only.
#
# All hosts of a cell have the same file but for `host` (and where a host differs: its watchdog). A key that is not
# described here is refused by name; a key that is left out has the default given in its description. Durations are a
# whole number and a unit: ms, s, m, h.

# Name of the cell: the hypervisors that share primary storage. It is written to every quorum storage; a storage of
# another cell is refused. No default.
cell: cell1

# Name of this host, as in `members`. Two hosts with one name are noticed on the storages, and the newcomer is kept out.
# No default.
host: kvm1

# Preset of all deadlines: fast, normal or patient. Default: normal.
#          beat  suspect  self  act  watchdog  margin   power loss to ALLOW when nothing answers
#   fast   500ms 2s       6s    1s   2s        3s       15s
#   normal 1s    3s       10s   3s   5s        5s       30s
#   patient 2s   6s       25s   8s   10s       10s      65s
# Too quick: a storage or network that stutters longer than `self` on BOTH planes stops VMs for nothing. Too slow: VMs
# of a dead host wait longer.
profile: normal

# Single deadlines; each replaces the profile's. Whatever breaks an inequality is refused with both numbers; a longer
# failover is accepted and printed at start.
deadlines:
  # h, time between two rounds; 50ms to 10s. Too low: load on storages and network, and a round that is still under way
  # when the next is due. Too high: everything else must be longer.
  beat: 1s
  # T_suspect, silence on both planes before the siblings begin to ask; at least 2 * beat. Too low: needless questions,
  # never a needless fence. Too high: that much later a failover begins.
  suspect: 3s
  # T_self, length of the lease: a host that no majority has seen for so long stops its VMs; at least 4 * beat and
  # suspect + beat. Too low: a stall of both planes kills healthy VMs. Too high: the proof by time comes later.
  self: 10s
  # T_act, how long stopping the VMs may take before the watchdog ends the host; at least 200ms for stop-vms and
  # graceful-reboot (whose whole shutdown has to fit), not counted for reboot. Too low: the host is reset though its VMs
  # were about to end. Too high: the proof by time comes later.
  act: 3s
  # T_wd, timeout asked of the watchdog, whole seconds for a device; at least beat. The proof by time waits for twice as
  # long. Too low: a busy host is reset by its own watchdog. Too high: the proof by time comes later.
  watchdog: 5s
  # Time of the reset itself plus `flight`. Too low: a disk write of the dead host could land after its VM was started
  # elsewhere. Too high: the proof by time comes later.
  margin: 5s

# T_flight: the longest time a write that was handed to the fabric may still land, and how long after its boot a host
# leaves its own blocks alone. At most deadlines.margin. Too low: a late write of a crashed host hits its successor's.
# Too high: hosts join later after a boot. Default: 1s.
flight: 1s

# Bound on the rate error of a host's clock (CLOCK_MONOTONIC_RAW), parts per million, 0 to 200000. Too low for the
# hardware: the proof by time is unsafe. Too high: it comes later. The published budgets hold up to 1000. Default: 1000.
rho: 1000

# enforce, or shadow: everything is computed, published and written down as "would have", nothing is done, nothing is
# promised to siblings, and this host makes no claim, promise or fence. For all hosts of a cell at once: one that promises
# nothing is missing in the others' majorities. Default: enforce.
mode: enforce

# CloudStack's own file: what it says of the heartbeat holds where selfFence below says nothing. No default.
# agentProperties: /etc/cloudstack/agent/agent.properties

# What this host does when its lease ends: docs/selffence.md. `qf config explain` says which value is in force and why.
selfFence:
  # stop-vms         stops the protected VMs, verifies, keeps the host; what survives is the watchdog's (default)
  # reboot           the host is reset at the lease end
  # graceful-reboot  shuts down in order; what is not down within deadlines.act is reset by the watchdog
  # restart-agent    restarts agent and libvirtd, the VMs run on; nothing is enforced
  # log-only         raises an alert; nothing is enforced, so nothing is ever proven by time for this host
  # none             does nothing; likewise
  action: stop-vms
  # The end of a lease is always the end of all VMs of this host.
  # all           nothing else ends a VM (default)
  # lost-storage  besides, VMs with a disk on a storage that this host alone has lost are ended here, to start elsewhere;
  #               read docs/selffence.md first: the kernel has to give up on a lost storage. With an action that ends VMs
  scope: all
  # The one switch: on or off. Off, this host does nothing and promises nothing, so time never proves anything for it.
  # `qf cell disarm` does the same at once and without a quorum. Siblings still fence it when it is silent. Default: on.
  reaction: on
  # Rounds in a row that no witness renewed before anything is done, 1 to 600. It never shortens the lease: one that does
  # not fit raises deadlines.self to (consecutiveFailures + 1) * beat, and with it the proof by time; beside a
  # deadlines.self of your own it is refused. Too low: changes nothing. Too high: VMs of a dead host wait longer.
  # Default: what deadlines.self allows.
  # consecutiveFailures: 9
  # No second action within this time, over a reboot too: a host in its cooldown does nothing and promises nothing.
  # Counted from the action; of an earlier boot only the uptime since counts, whatever the wall clock says. 1m to 24h for
  # reboot, graceful-reboot and restart-agent (default 5m); for stop-vms from 0s (default 0s: none). Too low: the host
  # acts again though nothing was mended. Too high: that long no VM of it is released by time after a reboot.
  cooldown: 0s
  # What begins a reboot: watchdog (it alone), sysrq (the kernel at once) or command. The watchdog follows in any case.
  # Default: watchdog.
  trigger: watchdog
  # Where trigger sysrq writes a b. Default: /proc/sysrq-trigger.
  sysrq: /proc/sysrq-trigger
  # A list of words, the first an absolute path; no shell. Needed by trigger command. No default.
  # rebootCommand: [/usr/sbin/reboot, --force]
  # Orderly shutdown of graceful-reboot; killed after deadlines.act. Default: systemctl --no-block reboot.
  gracefulCommand: [/usr/bin/systemctl, --no-block, reboot]
  # What restart-agent asks of the service manager; killed after 30s. Default: systemctl --no-block try-restart of
  # the libvirt daemon that runs, and quorumfence-agent.service.
  restartCommand:
    [/usr/bin/systemctl, --no-block, try-restart, libvirtd*.service, virtqemud*.service, quorumfence-agent.service]

# Who is told when an alert begins or ends (codes: docs/selffence.md). Both ways may be used; without any, alerts are in
# status, log and metrics only. Nothing that a lease needs waits for a delivery; one that fails is an alert itself.
alerts:
  # HTTP POST of a JSON object: v, cell, host, code, text, state (raised, cleared), at. Any 2xx is a delivery.
  # Of url only scheme, host and port are ever shown; tokenFile holds one line, sent as bearer token. No default.
  # webhook: {url: "https://alerts.example.org/hook", tokenFile: /etc/quorumfence/alert.token}
  # A program with the same JSON on its standard input; exit code 0 is a delivery. A list of words, the first an absolute
  # path; no shell. No default.
  # command: [/usr/local/sbin/tell-operators]
  # Of one attempt, 100ms to 1m; then it is given up, the program killed. Too low: slow receivers get it twice. Default: 5s.
  timeout: 5s
  # How long attempts of one alert are repeated, 0s to 1h, with pauses of 1s, 2s, 4s to 30s. Default: 2m.
  retryFor: 2m

# How this host comes back after one of its lives was fenced or ended itself.
#   automatic  by itself, as a new life, once nothing of the old one is left (default)
#   operator   it joins and witnesses for others, and starts no VM before somebody said `qf host release HOST --why TEXT`
# Too cautious costs capacity: every host that a cut has fenced takes no VM until a person looks.
rejoin: automatic

# What libvirt's hook does when this agent does not allow a start (docs/hook.md). It has to be installed besides.
hook:
  # off       nobody is asked (default)
  # warn      what would be refused is logged and starts; what is allowed is claimed
  # enforce   a VM starts here only under a claim or permit of this host; no answer is a no. It comes by a migration
  #           only from the host that holds it
  mode: off
  # libvirt waits no longer, 1s to 1m. Too low: starts are refused while storages are slow or the host arms. Too high: a
  # start of a VM, and who lists it, waits that long while the agent hangs. Default: 15s.
  deadline: 15s
  # Where the hook reads the above, for a boot in which no agent runs yet too; on a local disk. It looks at the default,
  # another path needs `qf-hook --conf PATH`. Default: /var/lib/quorumfence/hook.
  file: /var/lib/quorumfence/hook

watchdog:
  # device    a hardware (or hypervisor) watchdog; softdog only when accepted, see below
  # none      no watchdog: VMs of this host are never released by time
  # fifo-lab  a FIFO that a lab reads; counts in a lab and nowhere else
  # No default: say which.
  kind: device
  # Path of the device or FIFO. Default for a device: /dev/watchdog.
  device: /dev/watchdog
  # `softdog` counts the kernel's software watchdog as one; without it a device that is softdog is refused. A locked-up CPU can keep it from resetting the host, so
  # leave this out unless you know that you want it. Default: not accepted.
  # accept: softdog

# Directory on tmpfs for what must not outlive a boot: keeper page, lane locks, promises, barriers.
# Default: /run/quorumfence.
run: /run/quorumfence

# Directory of the agent's journal, on a local disk. What that does not take in time is kept below `run` until it does.
# Default: /var/lib/quorumfence/journal.
journal: /var/lib/quorumfence/journal

# Networks on which hosts see each other. A host is silent only when it is silent on all of them and on the storages.
# One to four; a single one makes every switch fault a suspicion. No default.
planes: [management, storage]

# Every host of the cell, in the same order everywhere: the position is the host's index on the storages, so new hosts
# go to the end. At most as many as the storages were formatted for (storage-init --capacity, default 64). No default.
# Adding and removing one while the cell runs: docs/operations/members.md.
members:
  - host: kvm1
    # Its address on each plane.
    addresses: {management: 192.0.2.11, storage: 198.51.100.11}
    # true for one that was taken out of the cell: it keeps its entry, for its position alone, and needs no addresses and no
    # ssh. Default: false.
    removed: false
    # How its siblings stop its VMs over ssh. Without this section they can only wait for other proofs.
    ssh:
      # All are tried; only silence on every one is unreachable.
      addresses: [192.0.2.11, 198.51.100.11]
      # Default: 22.
      port: 22
      # Whose login there is the fence helper; quorumfence-fence is the account that the package makes. Default: root.
      user: quorumfence-fence
      # The host's public key, from /etc/ssh/ssh_host_ed25519_key.pub. Another key is refused. No default.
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

# Quorum storages, 1 to 5, odd is best; on storage systems that do not fail together. Formatted once per cell by
# storage-init. With one, its loss leaves the network plane alone. No default.
storages:
  # A file on a shared mount: `mount` must be a mount point before every operation, or a beat would land in the empty
  # directory below it.
  - id: s1
    # file, block, rados or etcd. Default: file or block, by the path.
    # kind: file
    path: /srv/quorum1/quorumfence.cell
    mount: /srv/quorum1
    # Silence after which it is an alert, at least deadlines.suspect. Default: 2 * deadlines.suspect.
    # warnAfter: 30s
    # With scope lost-storage: silence after which VMs with a disk below `mount` or `vmDisks` are ended here, deadlines.self
    # to 24h. Too low: VMs move for a stall that would have passed. Too high: they stand still that long. Default: 3m.
    # lostAfter: 3m
    # Files, devices or directories beside `mount` that fail together with this storage. Default: none.
    # vmDisks: [/dev/vg_san1]
    # on: its silence is no alert and ends no VM. It still counts in the quorum. Default: off.
    maintenance: off
  - id: s2
    path: /srv/quorum2/quorumfence.cell
    mount: /srv/quorum2
  # A shared block device of its own; use a name that never moves to another disk.
  - id: s3
    path: /dev/disk/by-id/wwn-0x600140500000000000000000000000003
  # Without a shared disk: an object in Ceph, or keys in etcd. docs/storages.md has all their keys.
  # - {id: s4, kind: rados, pool: quorum}
  # - {id: s5, kind: etcd, endpoints: ["https://10.0.2.1:2379", "https://10.0.2.2:2379", "https://10.0.2.3:2379"]}

# The same on every host.
ports:
  # HTTPS of the agent, for coordinators and peers. Default: 7443.
  http: 7443
  # UDP, acknowledgements between hosts. Default: 7444.
  datagram: 7444
  # Hazelcast: membership hints and the work lock. Default: 5701.
  cluster: 5701

security:
  # One line of 64 hex digits, the same on all hosts of the cell: openssl rand -hex 32. Whoever has it can forge beats.
  macKeyFile: /etc/quorumfence/mac.key
  # Keys that are accepted beside it while the cell changes its key, at most 4; docs/operations says how. What lies under
  # a key that is named nowhere cannot be read. Default: none.
  # acceptedMacKeyFiles: [/etc/quorumfence/mac.key.new]
  # PEM. One authority per cell; this host's certificate names it (`host`) as CN and DNS name; the key is PKCS#8.
  tls:
    ca: /etc/quorumfence/tls/ca.pem
    certificate: /etc/quorumfence/tls/host.pem
    key: /etc/quorumfence/tls/host.key

# How this host goes to a suspect.
ssh:
  # Private key. Without it this host never fences over ssh. No default.
  keyFile: /etc/quorumfence/ssh.key
  # Of the TCP connection; key exchange and login get as much again. 100ms to 1m, below commandTimeout. Too low: a busy
  # host counts as unreachable over ssh. Too high: a silent host is tried that much more seldom. Default: 1500ms; 3s in
  # the profile patient.
  connectTimeout: 1500ms
  # From the login to the whole answer, 4s to 1m; the fence helper on the suspect needs up to 4 s. 2 * connectTimeout +
  # commandTimeout must not exceed T_takeover when it is longer than the default. Nothing waits for it but the next
  # attempt: the rungs are raced. Default: 6s; 10s in the profile patient.
  commandTimeout: 6s
  # off: siblings fence a silent host only after its lease, so an outage shorter than the lease minus two beats costs no
  # VM. on: they stop its VMs over SSH after deadlines.suspect, so failover is quicker and a short outage can cost VMs.
  # Default: off.
  early: off

libvirt:
  # libvirt, or process: VMs are plain processes of this machine, for `./qf demo` without root or libvirt. Default:
  # libvirt.
  driver: libvirt
  # `loopback-demo` must stand beside driver process, so that nobody has it by mistake: nothing is protected then, and
  # every address must be in 127.0.0.0/8. Default: not accepted.
  # accept: loopback-demo
  # Default: qemu:///system.
  uri: qemu:///system
  # Time between full lists, beside events; 200ms to 1m. Too low: load on libvirtd. Too high: beats carry an old VM
  # list. Default: 2s.
  poll: 2s
  # With driver process only: name of the executable whose processes count as VMs. Default: qf-loopvm.
  # program: qf-loopvm

# How many hosts may be claimed without an operator's word.
storm:
  # 0: a third of the members, at least one, counting only what can hurt a running host. A host that fences itself is
  # always proven after its lease. Above 0: every fenced host counts; at most one less than the members. Too high: a
  # fault of the network core or of a storage can fence most of a cell. Default: 0.
  limit: 0
  # Within this time, 1s to 24h. Default: 10m.
  window: 10m

# Fence devices: power is one more rung. Needs the ClusterLabs fence agents (Debian: fence-agents) and a watchdog on this
# host. The same on every host of the cell. A host that was switched off stays off until somebody switches it on.
power:
  # Directory of the fence agents' programs. Default: /usr/sbin.
  agents: /usr/sbin
  # Longest time a command may still work at the device after the process that gave it has ended; at least `flight` (the
  # same for its writes), at most 1m. Too low: a host that was given up may be switched off as it boots. Too high: a
  # proof by power comes that much later. Default: 5s, or `flight` if that is longer. ipmitool repeats a request for about
  # 4 s, and a controller may act on the last one a second later; a PDU with an off-delay needs that much more.
  flight: 5s
  # Longest time of one call of a host's devices, 1s to 1m. Too low: a device that is only slow proves nothing. Too high:
  # a dead one is waited for. It never holds the time rung up. Default: 8s.
  timeout: 8s
  # How often all devices are asked for their status, 10s to 1h; alert power-device when one does not answer,
  # or says off of a host that is heard. Default: 1m.
  check: 1m
  # Every device or outlet under one host, once: the same program with the same parameters is refused.
  # By host: one to four levels of one to eight devices. All devices of a level together take the host's power (two power
  # supplies: two devices of one level); the next level is tried when a level fails. Default: no host has any.
  hosts:
    - host: kvm1
      levels:
        - devices:
            # Program and parameters as its own description names them (fence_ipmilan -o metadata). No secret, no action.
            - agent: fence_ipmilan
              # Default: none.
              parameters: {ip: 10.9.0.1, username: fence, lanplus: "1"}
              # File whose first line is the secret, read at each call; or passwordCommand, words of a command line that
              # prints it within 2 s. It goes to the fence agent on standard input and nowhere else. Default: none.
              passwordFile: /etc/quorumfence/bmc-kvm1
              # passwordCommand: [/usr/local/bin/secret, bmc-kvm1]
              # The parameter that takes the secret. Default: password.
              passwordName: password

# Puts a fenced host on Ceph's blocklist before its VMs start elsewhere (docs/ceph.md). Needs the command `ceph`. The
# same on every host. Default: off.
# cephBlocklist: # on, if this section is there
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

# When a rung is climbed, counted from *execute*. Rungs whose time has come are raced. The others (host-says, reborn,
# poison pill, time) only wait, cost nothing, and have no place here.
ladder:
  siblingSsh:
    # 0s to 1h. Default: 0s.
    after: 0s
    # Given up after so long, 0s for never, at most 1h. Default: 0s.
    atMost: 0s
  power:
    # The same. A head start for the shell (`after: 6s`) keeps a host on that could be stopped gently. Default: 0s.
    after: 0s
    atMost: 0s
  # Other times for single hosts, also in place of a profile's. Default: none.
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

# What agents of one profile have in place of `ssh` and `ladder` above; those of the other profiles are read, and count
# nothing. So one file serves hosts on different storages. Default: nothing.
profiles:
  # fast: {ssh: {connectTimeout: 1s}}
  # normal: {ladder: {power: {after: 2s}}}
  patient:
    ssh:
      # As ssh.connectTimeout. Default: as there.
      connectTimeout: 3s
      # As ssh.commandTimeout. Default: as there.
      commandTimeout: 10s
    ladder:
      siblingSsh:
        # As ladder.siblingSsh. Default: as there.
        after: 0s
        atMost: 0s
      power:
        # As ladder.power. Default: as there.
        after: 6s
        atMost: 0s
