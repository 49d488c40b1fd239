# Alerting rules for Prometheus. They assume the scrape jobs `quorumfence-agent` (https, port 7443, path /metrics, with a
# client certificate of the cell: any certificate of its authority may read) and `quorumfence-coordinator` (port 8080,
# path /metrics), and the label `instance` naming the host. The thresholds are those of the normal profile.
#
# Safety rests on none of them: they tell people. What a host or the gate refuses, and why, is in `qf status`.
groups:
  - name: quorumfence-agent
    rules:
      - alert: QuorumfenceLeaseHalfUsed
        expr: quorumfence_lease_used_ratio >= 0.5 and quorumfence_lease_used_ratio < 0.75
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was not renewed for half of its lease"
          description: "At 100 % its selfFence.action runs. qf status says when, and which plane renewed last."

      - alert: QuorumfenceLeaseNearlyUsed
        expr: quorumfence_lease_used_ratio >= 0.75 and quorumfence_lease_used_ratio < 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} was not renewed for three quarters of its lease"
          description: "Bring back a majority of its storages, or its way to a majority of the hosts, at once."

      - alert: QuorumfenceKeeperLate
        expr: quorumfence_keeper_gap_worst_seconds > quorumfence_watchdog_timeout_seconds / 2 and quorumfence_watchdog_open == 1
        labels: {severity: warning}
        annotations:
          summary: "The keeper of {{ $labels.instance }} was late by {{ $value }} s once"
          description: "Real-time priority or locked memory is missing, or the host's clock or hypervisor stood still."

      - alert: QuorumfenceAgentSilent
        expr: up{job="quorumfence-agent"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the agent's metrics cannot be read"
          description: "This says nothing about the host. qf hosts shows who sees it; restart the agent if it is down."

      - alert: QuorumfenceAgentAlert
        expr: quorumfence_alert == 1
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: alert {{ $labels.code }} stands"
          description: "qf status and the agent's log have its line; docs/operations has a runbook for each code."

      - alert: QuorumfenceAlertUndelivered
        expr: increase(quorumfence_alerts_failed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: an alert of its agent reached nobody"
          description: "Neither its webhook nor its command took it; status says which alert and why."

      # T_self is 10 s, a renewal comes every second: less than half of it left means that both planes stutter.
      - alert: QuorumfenceLeaseRunsOut
        expr: quorumfence_lease_remaining_seconds > 0 and quorumfence_lease_remaining_seconds < 5
        for: 5s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: its lease is not renewed in time"
          description: "Neither a storage majority nor a host majority answers. At 0 it stops its protected VMs."

      - alert: QuorumfenceLeaseEnded
        expr: quorumfence_lease_remaining_seconds == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: it has no lease"
          description: "It starts and keeps no protected VM. It comes back as a new incarnation, after a reset."

      - alert: QuorumfenceHostSuspected
        expr: quorumfence_suspects > 0
        for: 3s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} suspects {{ $value }} hosts"
          description: "Silent on storage and on every network plane, as this host sees it. qf status says what follows."

      - alert: QuorumfenceStorageStale
        expr: quorumfence_storage_age_seconds > 5
        for: 5s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: no good answer of quorum storage {{ $labels.storage }} for {{ $value }} s"
          description: "While a majority of the storages or the peers answer, nothing is fenced for it."

      - alert: QuorumfenceStorageSlow
        expr: quorumfence_storage_latency_seconds > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: storage {{ $labels.storage }} takes {{ $value }} s for a beat"
          description: "An early sign, long before a limit: a beat is due every second."

      - alert: QuorumfenceNoDatagrams
        expr: sum by (instance, plane) (rate(quorumfence_datagrams_received_total[1m])) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: nobody is heard on plane {{ $labels.plane }}"
          description: "The other planes and the storages carry on; a cut of all of them would be a suspicion."

      # A wrong key or cell, another version, a clock of a stranger: see the agent's log for the cause.
      - alert: QuorumfenceDatagramsDropped
        expr: sum by (instance, plane, cause) (rate(quorumfence_datagrams_dropped_total[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: datagrams on {{ $labels.plane }} are not believed: {{ $labels.cause }}"
          description: "Their sender is not seen on that plane. The agent's log names it."

      - alert: QuorumfenceLoopDelayed
        expr: quorumfence_loop_delay_worst_seconds > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the agent's loop was late by {{ $value }} s"
          description: "The host is overloaded, or something blocks the agent. Renewals come late by as much."

      - alert: QuorumfenceRecordsDiffer
        expr: max(quorumfence_record_version) - min(quorumfence_record_version) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Agents know different versions of the cell record for a minute"
          description: "One of them reads no storage majority. With several cells in one Prometheus, add their label."

  - name: quorumfence-coordinator
    rules:
      - alert: QuorumfenceCoordinatorSilent
        expr: up{job="quorumfence-coordinator"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the coordinator cannot be read"
          description: "Nobody asks the gate through it; VMs run on. Another coordinator may serve the same cells."

      # The best view counts: a coordinator that is cut off from the cell reports 0.
      - alert: QuorumfenceNoFailover
        expr: max by (cell) (quorumfence_failures_survived) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The next host failure in cell {{ $labels.cell }} would need an operator"
          description: "qf status names the cause. This is expected in shadow mode."

      - alert: QuorumfenceVmAtRisk
        expr: max by (cell, vm, name) (quorumfence_recovery_vm_at_risk) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "VM {{ $labels.name }} in cell {{ $labels.cell }} would not come back after the loss of its host"
          description: "qf recovery gives the reason. Remove it, or run qf vm policy VM --accept-risk."

      - alert: QuorumfenceAccessUnsafe
        expr: quorumfence_access_warnings > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the API lacks TLS or authentication, or its token file is damaged"
          description: "qf status shows the warning; docs/security.md has the settings."

      - alert: QuorumfenceCertificateEnds
        expr: quorumfence_certificate_remaining_seconds < 30 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the coordinator's certificate ends in {{ $value | humanizeDuration }}"
          description: "From then on no agent answers it, and nothing fails over. Give it a new one and restart it."

      - alert: QuorumfenceAgentUnreachable
        expr: quorumfence_agent_reachable == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.host }} of cell {{ $labels.cell }} does not answer the coordinator"
          description: "This says nothing about the host; its peers and the storages do."

      - alert: QuorumfenceRequestsOpen
        expr: quorumfence_gate_requests_open > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} start requests wait for more than five minutes"
          description: "Every rung has a deadline below that, throttled ones wait up to 30m; qf decisions lists the reasons."

      - alert: QuorumfenceRefusals
        expr: sum by (reason) (increase(quorumfence_gate_decisions_total{verdict="REFUSE"}[15m])) > 10
        labels: {severity: warning}
        annotations:
          summary: "The gate refused {{ $value }} times in 15 minutes: {{ $labels.reason }}"
          description: "Each refusal says what would change the answer."

      - alert: QuorumfenceCloudStackNotReady
        expr: quorumfence_cloudstack_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "CloudStack would not be told of a dead host in cell {{ $labels.cell }}"
          description: "qf cloudstack names the cause."

      - alert: QuorumfenceHistoryBehind
        expr: quorumfence_history_queue > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} decisions are not on disk yet"
          description: "Decisions do not wait for the history; its disk is slow or full."

      - alert: QuorumfenceHistoryLost
        expr: quorumfence_history_lost > 0
        labels: {severity: warning}
        annotations:
          summary: "The history has lost {{ $value }} decisions"
          description: "No permit is lost with them: those are in the cell's record."
