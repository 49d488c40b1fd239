rule_files: [../../../../conf/prometheus/alerts.yaml]
evaluation_interval: 5s
tests:
  - name: only lasting trouble fires, and only where it is
    interval: 1m
    input_series:
      - {series: 'quorumfence_failures_survived{cell="well",instance="c1"}', values: 2+0x10}
      - {series: 'quorumfence_failures_survived{cell="well",instance="cut-off"}', values: 0+0x10}
      - {series: 'quorumfence_failures_survived{cell="exposed",instance="c1"}', values: 0+0x10}
      - {series: 'quorumfence_recovery_vm_at_risk{cell="exposed",vm="1",name="db"}', values: 1+0x10}
      - {series: 'quorumfence_recovery_vm_at_risk{cell="well",vm="2",name="new"}', values: 1 stale}
      - {series: 'quorumfence_vms_down{cell="exposed",instance="c1"}', values: 0 0 0 5+0x7}
      - {series: 'quorumfence_vms_down{cell="well",instance="c1"}', values: 3 0+0x9}
      - {series: 'quorumfence_finding{cell="exposed",code="vms-down"}', values: 0 0 0 1+0x7}
      - {series: 'quorumfence_vms_down{cell="in-maintenance",instance="c1"}', values: 1+0x10}
      - {series: 'quorumfence_finding{cell="in-maintenance",code="vms-down"}', values: 0+0x10}
      - {series: 'quorumfence_access_warnings{instance="c1"}', values: 0 0 0 1+0x7}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: []}
      - expr: sum by (alertname, cell) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="QuorumfenceNoFailover",cell="exposed"}', value: 1}
          - {labels: '{alertname="QuorumfenceVmAtRisk",cell="exposed"}', value: 1}
          - {labels: '{alertname="QuorumfenceVmsDown",cell="exposed"}', value: 1}
          - {labels: '{alertname="QuorumfenceAccessUnsafe"}', value: 1}
  - name: each alert has its own severity, and that of an older agent is a warning
    interval: 5s
    input_series:
      - {series: 'quorumfence_alert{instance="h1",code="vms-frozen",severity="critical"}', values: 1+0x10}
      - {series: 'quorumfence_alert{instance="h1",code="certificate",severity="warning"}', values: 1+0x10}
      - {series: 'quorumfence_alert{instance="h1",code="storm-guard",severity="critical"}', values: 0+0x10}
      - {series: 'quorumfence_alert{instance="old",code="no-lease"}', values: 1+0x10}
      - {series: 'quorumfence_cell_alert{cell="a",code="two-writers",severity="critical"}', values: 1+0x10}
    promql_expr_test:
      - expr: sum by (code, severity) (ALERTS{alertstate="firing"})
        eval_time: 15s
        exp_samples:
          - {labels: '{code="vms-frozen",severity="critical"}', value: 1}
          - {labels: '{code="two-writers",severity="critical"}', value: 1}
          - {labels: '{code="certificate",severity="warning"}', value: 1}
          - {labels: '{code="no-lease",severity="warning"}', value: 1}
  - name: a blocked drain only warns, and one cell's coordinator silences no other cell
    interval: 30s
    input_series:
      - {series: 'quorumfence_alert{cell="a",code="recovery-blocked",severity="critical"}', values: 1+0x10}
      - {series: 'quorumfence_verdict{cell="a"}', values: 1+0x10}
      - {series: 'quorumfence_finding{cell="a",code="drain-blocked",severity="warning"}', values: 1+0x10}
      - {series: 'quorumfence_alert{cell="b",code="host-suspected",severity="critical"}', values: 1+0x10}
    promql_expr_test:
      - expr: sum by (cell, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{cell="a",severity="warning"}', value: 1}
          - {labels: '{cell="b",severity="critical"}', value: 1}
  - name: a dead host pages until its VMs are back, and again once no coordinator can tell
    interval: 30s
    input_series:
      - {series: 'quorumfence_alert{instance="h2",cell="a",code="host-suspected",severity="critical"}', values: 1+0x10}
      - {series: 'quorumfence_verdict{cell="a"}', values: 2 2 1 1 1 stale}
      - {series: 'quorumfence_finding{cell="a",code="failover-unfinished",severity="critical"}', values: 1 1 0 0 0 stale}
      - {series: 'quorumfence_finding{cell="a",code="host-down",severity="warning"}', values: 0 0 1 1 1 stale}
    promql_expr_test:
      - expr: &firing sum by (code, severity) (ALERTS{alertstate="firing"})
        eval_time: 45s
        exp_samples: [{labels: '{code="failover-unfinished",severity="critical"}', value: 1}]
      - {expr: *firing, eval_time: 2m, exp_samples: [{labels: '{code="host-down",severity="warning"}', value: 1}]}
      - {expr: *firing, eval_time: 4m, exp_samples: [{labels: '{code="host-suspected",severity="critical"}', value: 1}]}
