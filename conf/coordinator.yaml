# Quorumfence coordinator: follows the agents, decides start requests, and serves the API and the live page.
# Unknown keys are refused. A duration is a number and a unit (ms, s, m, h): 500ms, 1.5s, 1m30s. The values shown are the
# defaults unless a comment says otherwise. The terms are defined in docs/reference/concepts.md.

# Where the API and the live page are served.
listen:
  address: 127.0.0.1
  port: 8080            # 0 picks a free port

# The cells that this coordinator serves. Required. List every host: the coordinator refuses a start that needs the answer
# of a host that is missing here. Several coordinators may serve the same cell.
cells:
  - cell: lab1          # as `cell` in agent.yaml
    agents:
      # Use any reachable address. The agent's certificate must name the host id.
      # Callers may name a host by id, by this address, or by an optional alias.
      # If this address fails, the coordinator tries each alias that is an IP address.
      - {host: h1, url: "https://10.77.1.1:7443", aliases: [kvm1.example.org]}
      - {host: h2, url: "https://10.77.1.2:7443"}
      - {host: h3, url: "https://10.77.1.3:7443"}
    # optional: if a start request names no `siblings` (the peers to use for fencing), the coordinator picks fit hosts.
    # required: it refuses such a request with siblings-required. Use this with a cloud that always names them.
    siblings: optional
    # Automatic recovery on plain libvirt (docs/reference/recovery.md). Leave it off where a cloud restarts VMs itself.
    recovery:
      mode: "off"                # restart; or manual, which plans and drains but restarts nothing
      reserveMemoryMiB: 512      # memory of each host that VMs do not get
      memoryCommitPercent: 100   # share of the remaining memory. Too low: VMs stay down. Too high: hosts run out of memory
      slowStorage: 500ms         # starts are spaced out while a storage is this slow
      migrationTransport: ssh    # between libvirt daemons in a drain: ssh, tls, or tcp, which encrypts nothing
      migrationUnsafe: false     # true for a shared file system that libvirt does not recognise (virsh --unsafe)
      migrationMaxPause: 2s      # the longest pause of a guest at the end of its migration, 100ms to 1m.
                                 # Too low: busy VMs do not migrate. Too high: their clients time out
      # qf cell init gives a new cell migrateAtShutdown: true and returnVms: maintenance.
      migrateAtShutdown: false   # true: a reboot or poweroff first migrates the host's VMs away
      returnVms: never           # maintenance: VMs return after a drain or shutdown. always: also after a failure
      stableFor: 10m             # before that return, 10s to 24h. Too low: VMs fail twice. Too high: hosts stay crowded
      # migrationPlane: storage  # default: the first plane of agent.yaml
    # Tells CloudStack of dead and returned hosts (docs/reference/cloudstack.md). Off without this section.
    # cloudstack: {urls: ["https://cloud.example.org:8443/client/api"], apiKeyFile: FILE, secretKeyFile: FILE}
    # Optional: ca (PEM; default Java's authorities), and dryRun: true, which records the calls without making them.
    # Who is told of failures and alerts (docs/guide/notifications.md). None by default. Give all coordinators of a
    # cell the same list, as qf cell apply does. The files are read for each message, as the user quorumfence.
    # receivers:                 # each has a name and a type: mail, chat or alertmanager
    #   - name: ops
    #     type: mail
    #     severity: warning      # the least that it gets. info adds planned work. critical leaves out lost redundancy
    #     server: smtp.example.org
    #     tls: starttls          # or implicit; off allows no password
    #     port: 587              # 465 with implicit, 25 with off
    #     user: quorumfence      # optional, also for alertmanager
    #     passwordFile: /etc/quorumfence/receivers/lab1/ops.password
    #     ca: /etc/quorumfence/receivers/lab1/ops.ca   # optional for each type; default: Java's authorities
    #     proxy: http://proxy.example.org:3128   # optional for each type, with proxyUser and proxyPasswordFile
    #     ehlo: kvm.example.org  # optional; default: this machine's name
    #     from: quorumfence@example.org
    #     to: [ops@example.org]
    #   - {name: chat, type: chat, urlFile: /etc/quorumfence/receivers/lab1/chat.url, format: text}  # or card
    #   - {name: pager, type: alertmanager, url: "http://monitor.example.org:9093"}

# Mutual TLS towards the agents. Required. The certificate's common name must begin with "coordinator". PEM files, the key
# as PKCS#8.
security:
  tls:
    ca: /etc/quorumfence/tls/ca.pem
    certificate: /etc/quorumfence/tls/coordinator.pem
    key: /etc/quorumfence/tls/coordinator.key

# The history of decisions (SQLite), on a local disk. Decisions never wait for it, and permits are kept in the cell record.
# Without a history, a restart forgets which requests were cancelled.
history:
  path: /var/lib/quorumfence/coordinator/history.db

# Who may call the API; see docs/reference/security.md.
# Without this section the API is plain HTTP, and anyone who reaches it may read but change nothing.
access:
  tls:                  # the certificate must list the names or addresses that callers use
    certificate: /etc/quorumfence/tls/coordinator.pem
    key: /etc/quorumfence/tls/coordinator.key
  tokens: /etc/quorumfence/tokens   # create it with: qf token create admin --role operate
  # Client certificates, by common name. Roles: read, gate, operate.
  # clientCa: /etc/quorumfence/tls/clients-ca.pem
  # clients: [{name: cloudstack, role: gate}]
  # Without tokens and clientCa: the role of every caller, on loopback of every local user. Default: read.
  # anonymous: read
  # For each caller, with bursts of ten times as many; 1 to 100000. Too low: a cloud gets 429 during a failover.
  requestsPerSecond: 500

# How long a permit can be redeemed, 5s to 60m, measured on the destination. Too short: a slow cloud has to ask again.
# Too long: an unused permit blocks its VM for that long.
permit:
  ttl: 2m

# How many VMs may be starting at once under this coordinator's permits, 0 to 10000; 0 means no limit. A start counts from
# its permit until the destination lists the VM. Too high: a failover overloads the remaining hosts. Too low: the last VM
# restarts late. A request that has queued for `wait` (10s to 720m) is refused. Automatic recovery takes the permits
# beyond `perDestination` at once, and the destination keeps to that limit.
throttle:
  perDestination: 10
  perCell: 40
  wait: 30m

# An agent pushes each change of its status, and otherwise only its times every `rest` (100ms to 30s). Changes that follow
# each other within half of that are joined. While the cell has open requests, or a host with a fence device has just
# fallen silent, they are joined only within `busy` (20ms to 1s). An agent of 0.6, or a silent one, is polled at these two
# paces instead. Too long: decisions lag. Too short: more load, and no gain in safety. A new request has the status read at
# once, but keeps a pause of a tenth of `busy` and of twice the fastest recent read.
polling:
  rest: 1s
  busy: 100ms

# Limits for one call to an agent: status 100ms to 2s, the others 100ms to 10s. Too short: a busy agent counts as silent,
# and requests wait or are refused. Too long: when a host is down, a request's first answer comes that much later.
timeouts:
  status: 1s
  absence: 2s           # asking a host whether it has a VM, for which it lists its VMs
  permit: 3s            # writing a permit into the cell record; slow storage extends it automatically
