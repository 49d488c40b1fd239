# Alerting rules for Prometheus. They assume the scrape jobs `quorumfence-agent` and `quorumfence-coordinator` of
# docs/reference/monitoring.md. The thresholds are those of the normal profile.
#
# Safety does not depend on these rules. `qf status` shows what is wrong and what to do.
groups:
  - name: quorumfence-agent
    rules:
      - alert: QuorumfenceKeeperLate
        expr: quorumfence_keeper_gap_worst_seconds > quorumfence_watchdog_timeout_seconds / 2 and quorumfence_watchdog_timeout_seconds > 0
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

      # A dead host stays suspected after its VMs are back, and a VM that blocks a drain still runs. The findings tell
      # these cases apart, so their rules take over while a coordinator of the cell is scraped.
      - alert: QuorumfenceAgentAlert
        expr: >
          quorumfence_alert == 1
          unless (quorumfence_alert{code=~"host-suspected|recovery-blocked|recovery-held"} and on (cell) quorumfence_verdict)
        for: 10s
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: "{{ $labels.instance }} raises the alert {{ $labels.code }}"
          description: "qf status shows the remedy. docs/reference/runbooks.md has a runbook for each code."

      - alert: QuorumfenceStorageSlow
        expr: quorumfence_storage_latency_seconds > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: a heartbeat on storage {{ $labels.storage }} takes {{ $value }} s"
          description: "Slow storage delays failovers and starts. qf status shows the failover time to expect."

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
        expr: max by (cell, code, severity) (quorumfence_cell_alert) == 1
        for: 10s
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: "A coordinator of cell {{ $labels.cell }} raises the alert {{ $labels.code }}"
          description: "qf status shows the details and the remedy."

      # Critical until the host's VMs are back, and a warning from then until the host is.
      - alert: QuorumfenceHostFailed
        expr: max by (cell, code, severity) (quorumfence_finding{code=~"failover-unfinished|host-down"}) == 1
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: "A host of cell {{ $labels.cell }} is down: {{ $labels.code }}"
          description: "qf status names the host, its VMs and the next step."

      # The best view counts: a coordinator that is cut off from the cell reports 0.
      - alert: QuorumfenceNoFailover
        expr: max by (cell) (quorumfence_failures_survived) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The next host failure in cell {{ $labels.cell }} would need an operator"
          description: "qf status names the cause. This is expected in shadow mode and during qf cell hold."

      - alert: QuorumfenceDrainBlocked
        expr: max by (cell) (quorumfence_finding{code="drain-blocked"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A VM keeps a host of cell {{ $labels.cell }} from being drained"
          description: "qf status names the VM, its reason and the next step."

      # A VM that stays down by its policy, or for maintenance, is no reason to page.
      - alert: QuorumfenceVmsDown
        expr: >
          max by (cell) (quorumfence_vms_down) > 0
          and on (cell) quorumfence_finding{code=~"vms-down|vms-cannot-write|failover-unfinished"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} VMs are down or cannot write in cell {{ $labels.cell }}"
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
