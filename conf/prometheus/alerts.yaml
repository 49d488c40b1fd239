# Alerting rules for Prometheus. They assume the scrape jobs `quorumfence-agent` and `quorumfence-coordinator` of
# docs/reference/monitoring.md. The thresholds are those of the normal profile.
#
# Safety does not depend on these rules. `qf status` shows what is wrong and what to do.
groups:
  - name: quorumfence-agent
    rules:
      - alert: QuorumfenceLeaseHalfUsed
        expr: quorumfence_lease_used_ratio >= 0.5 and quorumfence_lease_used_ratio < 0.75
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not renewed its lease for half of the lease time"
          description: "When the lease expires, selfFence.action runs. qf status shows when, and whether storage or network renewed it last."

      - alert: QuorumfenceLeaseNearlyUsed
        expr: quorumfence_lease_used_ratio >= 0.75 and quorumfence_lease_used_ratio < 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not renewed its lease for three quarters of the lease time"
          description: "Restore its path to a majority of the quorum storages or of the hosts now."

      - alert: QuorumfenceKeeperLate
        expr: quorumfence_keeper_gap_worst_seconds > quorumfence_watchdog_timeout_seconds / 2 and quorumfence_watchdog_open == 1
        labels: {severity: warning}
        annotations:
          summary: "The keeper of {{ $labels.instance }} once fed the watchdog {{ $value }} s late"
          description: "The keeper lacks real-time priority or locked memory, or the host was paused."

      - alert: QuorumfenceAgentSilent
        expr: up{job="quorumfence-agent"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the agent's metrics cannot be read"
          description: "The host may still be running. qf hosts shows which peers see it. Restart the agent if it is down."

      - alert: QuorumfenceAgentAlert
        expr: quorumfence_alert == 1
        for: 10s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} raises the alert {{ $labels.code }}"
          description: "qf status shows the remedy. docs/reference/runbooks.md has a runbook for each code."

      - alert: QuorumfenceAlertUndelivered
        expr: increase(quorumfence_alerts_failed_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the agent could not deliver an alert"
          description: "Its webhook or its command did not accept it. qf status shows the alert and the cause."

      # The lease lasts 10 s and is renewed every second, so less than half of it means that storage and network both stall.
      - alert: QuorumfenceLeaseRunsOut
        expr: quorumfence_lease_remaining_seconds > 0 and quorumfence_lease_remaining_seconds < 5
        for: 5s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }}: the lease expires in {{ $value }} s"
          description: "Neither a storage majority nor a host majority answers. When the lease expires, the host stops its protected VMs."

      - alert: QuorumfenceLeaseEnded
        expr: quorumfence_lease_remaining_seconds == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no lease"
          description: "It starts no protected VM and runs its selfFence.action. It rejoins once its VMs are stopped and the storages answer."

      - alert: QuorumfenceHostSuspected
        expr: quorumfence_suspects > 0
        for: 3s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} suspects {{ $value }} hosts"
          description: "It sees no heartbeat from them on any storage or network. qf status shows the failover."

      - alert: QuorumfenceStorageStale
        expr: quorumfence_storage_age_seconds > 5
        for: 5s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: quorum storage {{ $labels.storage }} has not answered for {{ $value }} s"
          description: "Repair the storage or its path. VMs keep running while a majority of the storages or of the hosts answers."

      - alert: QuorumfenceStorageSlow
        expr: quorumfence_storage_latency_seconds > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a heartbeat on storage {{ $labels.storage }} takes {{ $value }} s"
          description: "Slow storage delays failovers and starts. qf status shows the failover time to expect."

      - alert: QuorumfenceNoDatagrams
        expr: sum by (instance, plane) (rate(quorumfence_datagrams_received_total[1m])) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} hears no peer on network {{ $labels.plane }}"
          description: "Check the link and the UDP port. The other networks and the storages still carry its heartbeats."

      # The cause may be a wrong key, another cell or another version.
      - alert: QuorumfenceDatagramsDropped
        expr: sum by (instance, plane, cause) (rate(quorumfence_datagrams_dropped_total[5m])) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops heartbeats on network {{ $labels.plane }}: {{ $labels.cause }}"
          description: "Their sender counts as silent on that network. The agent's log names it."

      - alert: QuorumfenceLoopDelayed
        expr: quorumfence_loop_delay_worst_seconds > 0.5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the agent's loop ran {{ $value }} s late"
          description: "The host is overloaded, or something blocks the agent. Lease renewals are delayed as well."

      - alert: QuorumfenceRecordsDiffer
        expr: max(quorumfence_record_version) - min(quorumfence_record_version) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Agents have known different versions of the cell record for a minute"
          description: "One of them cannot read a storage majority. If this Prometheus scrapes several cells, group the rule by cell."

  - name: quorumfence-coordinator
    rules:
      - alert: QuorumfenceCoordinatorSilent
        expr: up{job="quorumfence-coordinator"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the coordinator's metrics cannot be read"
          description: "Restart it. VMs keep running, but a failover needs a coordinator of the cell."

      - alert: QuorumfenceCellAlert
        expr: max by (cell, code) (quorumfence_cell_alert) == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "A coordinator of cell {{ $labels.cell }} raises the alert {{ $labels.code }}"
          description: "qf status shows the details and the remedy."

      # The best view counts: a coordinator that is cut off from the cell reports 0.
      - alert: QuorumfenceNoFailover
        expr: max by (cell) (quorumfence_failures_survived) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The next host failure in cell {{ $labels.cell }} would need an operator"
          description: "qf status names the cause. This is expected in shadow mode and during qf cell hold."

      - alert: QuorumfenceVmsDown
        expr: max by (cell) (quorumfence_vms_down) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} VMs are down in cell {{ $labels.cell }}"
          description: "qf status names each VM with its reason and the next step."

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
          description: "qf status shows the warning; docs/reference/security.md has the settings."

      - alert: QuorumfenceCertificateEnds
        expr: quorumfence_certificate_remaining_seconds < 30 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the coordinator's certificate expires in {{ $value | humanizeDuration }}"
          description: "After that no agent answers it, and nothing fails over. Renew the certificate and restart the coordinator."

      - alert: QuorumfenceAgentUnreachable
        expr: quorumfence_agent_reachable == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.host }} of cell {{ $labels.cell }} does not answer the coordinator"
          description: "The host may still be running. qf hosts shows which peers and storages see it."

      - alert: QuorumfenceRequestsOpen
        expr: quorumfence_gate_requests_open > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} start requests have been pending for more than five minutes"
          description: "qf decisions lists the reasons. Throttled requests wait for up to 30 minutes."

      - alert: QuorumfenceRefusals
        expr: sum by (reason) (increase(quorumfence_gate_decisions_total{verdict="REFUSE"}[15m])) > 10
        labels: {severity: warning}
        annotations:
          summary: "The coordinator refused {{ $value }} starts in 15 minutes: {{ $labels.reason }}"
          description: "qf decisions lists them. docs/reference/refusals.md has a remedy for each code."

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
          description: "The history's disk is slow or full. Decisions do not wait for it."

      - alert: QuorumfenceHistoryLost
        expr: quorumfence_history_lost > 0
        labels: {severity: warning}
        annotations:
          summary: "The history has lost {{ $value }} decisions"
          description: "Check the history's disk. No permit is lost, because permits are kept in the cell record."
