# The coordinator: asks the agents of its cells, answers clouds and people. Every key that is not named here is refused.
# Spans are a whole number and ms, s or m. The values shown are the defaults unless a comment says otherwise.

# Where the API and the live page are served.
listen:
  address: 127.0.0.1
  port: 8080            # 0 takes a free port

# The cells this coordinator asks; no default. List every host of a cell: a host that is missing here cannot be asked
# itself, and the gate refuses where it would have to. Several coordinators may serve the same cell.
cells:
  - cell: lab1          # the cell id of the agents' agent.yaml
    agents:
      # The certificate behind the address must name the host id; the address itself may be anything that is reachable.
      # Callers may name a host by id, by this address, or by an optional alias.
      - {host: h1, url: "https://10.77.1.1:7443", aliases: [kvm1.example.org]}
      - {host: h2, url: "https://10.77.1.2:7443"}
      - {host: h3, url: "https://10.77.1.3:7443"}
    # required: a request without a list of vetted siblings is refused (siblings-required). For clouds that always name
    # them, so that a caller who forgot is told so. optional: the siblings are picked among the fit hosts of the cell.
    siblings: optional
    # Automatic recovery on plain libvirt (docs/recovery.md). Leave it off where a cloud restarts VMs itself.
    recovery:
      mode: "off"                # restart; or manual, which plans and drains but restarts nothing
      reserveMemoryMiB: 512      # of each host, not given to VMs
      memoryCommitPercent: 100   # of the rest. Too low: VMs stay down. Too high: hosts run out of memory
      slowStorage: 500ms         # from this storage latency on, starts are spaced out
      migrationTransport: ssh    # between libvirt daemons in a drain: ssh, tls or tcp
      migrationUnsafe: false     # true for a shared file system that libvirt does not know as one (virsh --unsafe)
      # migrationPlane: storage  # default: the first plane of agent.yaml
    # Tells CloudStack of dead and returned hosts (docs/integrations/cloudstack.md). Off without this section.
    # cloudstack: {urls: ["https://cloud.example.org:8443/client/api"], apiKeyFile: FILE, secretKeyFile: FILE}
    # Optional there: ca (PEM; default Java's authorities), and dryRun: true, which only records the calls.

# Mutual TLS towards the agents; no default. Agents accept the gate's calls from certificates whose common name begins
# with "coordinator". PEM files, the key as PKCS8. The key stays in its file: it is in no log, message or answer.
security:
  tls:
    ca: /etc/quorumfence/tls/ca.pem
    certificate: /etc/quorumfence/tls/coordinator.pem
    key: /etc/quorumfence/tls/coordinator.key

# The history of decisions (SQLite). Put it on a local disk. Decisions never wait for it: a permit is decided in the
# cell record, and an ALLOW that the history lost is found again there. Without it a restart forgets cancelled requests.
history:
  path: /var/lib/quorumfence/coordinator/history.db

# Who may call the API; see docs/security.md. No default: without this section the API is plain HTTP and open to anyone
# who reaches it.
access:
  tls:                  # the certificate must list the names or addresses that callers use
    certificate: /etc/quorumfence/tls/coordinator.pem
    key: /etc/quorumfence/tls/coordinator.key
  tokens: /etc/quorumfence/tokens   # make it with: qf token create admin --role operate
  # Client certificates, by common name. Roles: read, gate, operate.
  # clientCa: /etc/quorumfence/tls/clients-ca.pem
  # clients: [{name: cloudstack, role: gate}]
  # For each caller, with bursts of ten times as many; 1 to 100000. Too low: a cloud gets 429 during a failover.
  requestsPerSecond: 500

# How long a permit is worth redeeming; 5s to 60m. A hint on the destination's clock: what ends a permit is the record.
# Too short: slow clouds come too late and have to ask anew. Too long: an unused permit holds its VM for that long.
permit:
  ttl: 2m

# How many VMs may be starting at a time, after permits of this coordinator: from the permit to the destination listing
# the VM. 0 to 10000, 0 for any number. Too many: the survivors of a lost host are pushed over their own limits. Too few:
# its last VM comes back late. wait (10s to 720m): a request whose turn has not come by then is refused.
throttle:
  perDestination: 10
  perCell: 40
  wait: 30m

# Pause between two polls of one agent's status. rest: 100ms to 30s; busy (while requests of the cell are open): 20ms to
# 1s. Longer: decisions lag by as much. Shorter: more work for coordinator and agents, no gain in safety. A new
# request brings the next poll forward, to no less than a tenth of busy and twice the shortest recent poll.
polling:
  rest: 1s
  busy: 100ms

# How long one call to an agent may take; nothing queues behind it. status: 100ms to 2s; the others 100ms to 10s.
# Too short: a busy agent counts as silent, and requests are refused or wait for it. Too long: the first answer of a
# request is that much later when a host is gone.
timeouts:
  status: 1s
  absence: 2s           # asking a host whether it has a VM; it lists its VMs for that
  permit: 3s            # writing a permit into the cell record; slow storage extends it automatically
