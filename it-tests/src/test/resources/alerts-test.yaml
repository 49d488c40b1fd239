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
      - {series: 'quorumfence_access_warnings{instance="c1"}', values: 0 0 0 1+0x7}
      - {series: 'quorumfence_lease_used_ratio{instance="h1"}', values: 0.1 0.1 0.1 0.8+0x7}
      - {series: 'quorumfence_suspects{instance="h2"}', values: 0 0 0 1+0x7}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 2m, exp_samples: []}
      - expr: sum by (alertname, cell) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="QuorumfenceNoFailover",cell="exposed"}', value: 1}
          - {labels: '{alertname="QuorumfenceVmAtRisk",cell="exposed"}', value: 1}
          - {labels: '{alertname="QuorumfenceVmsDown",cell="exposed"}', value: 1}
          - {labels: '{alertname="QuorumfenceAccessUnsafe"}', value: 1}
          - {labels: '{alertname="QuorumfenceLeaseNearlyUsed"}', value: 1}
          - {labels: '{alertname="QuorumfenceHostSuspected"}', value: 1}
