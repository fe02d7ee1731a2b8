# Each alert must stay inactive during a healthy hour, and fire once its condition has lasted long enough.
rule_files:
  - holdfast-alerts.yml
evaluation_interval: 1m
tests:
  - name: HoldfastDown
    interval: 1m
    input_series:
      - series: 'up{job="holdfast",instance="a"}'
        values: '1+0x60 0+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastDown"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastDown"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastGone
    interval: 1m
    input_series:
      - series: 'up{job="holdfast",instance="a"}'
        values: '1+0x60 _x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastGone"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastGone"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastNotReady
    interval: 1m
    input_series:
      - series: 'holdfast_ready{job="holdfast",instance="a"}'
        values: '1+0x60 0+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNotReady"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNotReady"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastNoLeader
    interval: 1m
    input_series:
      - series: 'holdfast_leads{job="holdfast",instance="a"}'
        values: '1+0x60 0+0x120'
      - series: 'holdfast_leads{job="holdfast",instance="b"}'
        values: '0+0x180'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNoLeader"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNoLeader"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastRestarting
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="holdfast",instance="a"}'
        values: '1000+0x60 2000+0x3 3000+0x3 4000+0x3 5000+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastRestarting"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastRestarting"})'
        eval_time: 72m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastNeedsAttention
    interval: 1m
    input_series:
      - series: 'holdfast_transactions_attention{job="holdfast",instance="a"}'
        values: '0+0x60 2+0x120'
      - series: 'holdfast_leads{job="holdfast",instance="a"}'
        values: '1+0x180'
      - series: 'holdfast_leads{job="holdfast",instance="b"}'
        values: '0+0x180'
      - series: 'holdfast_transactions_attention{job="holdfast",instance="b"}'
        values: '0+0x60 2+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNeedsAttention"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNeedsAttention"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastOldUnfinished
    interval: 1m
    input_series:
      - series: 'holdfast_transactions_oldest_seconds{job="holdfast",instance="a"}'
        values: '30+0x60 7200+0x120'
      - series: 'holdfast_leads{job="holdfast",instance="a"}'
        values: '1+0x180'
      - series: 'holdfast_leads{job="holdfast",instance="b"}'
        values: '0+0x180'
      - series: 'holdfast_transactions_oldest_seconds{job="holdfast",instance="b"}'
        values: '30+0x60 7200+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastOldUnfinished"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastOldUnfinished"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastPausedForLong
    interval: 1m
    input_series:
      - series: 'holdfast_transactions_paused{job="holdfast",instance="a"}'
        values: '0+0x60 1+0x120'
      - series: 'holdfast_leads{job="holdfast",instance="a"}'
        values: '1+0x180'
      - series: 'holdfast_leads{job="holdfast",instance="b"}'
        values: '0+0x180'
      - series: 'holdfast_transactions_paused{job="holdfast",instance="b"}'
        values: '0+0x60 1+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastPausedForLong"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastPausedForLong"})'
        eval_time: 125m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastNearLimit
    interval: 1m
    input_series:
      - series: 'holdfast_transactions_unfinished{job="holdfast",instance="a"}'
        values: '100+0x60 900+0x120'
      - series: 'holdfast_transactions_unfinished_limit{job="holdfast",instance="a"}'
        values: '1000+0x60 1000+0x120'
      - series: 'holdfast_live_bytes{job="holdfast",instance="a"}'
        values: '1+0x60 1+0x120'
      - series: 'holdfast_live_limit_bytes{job="holdfast",instance="a"}'
        values: '1000+0x60 1000+0x120'
      - series: 'holdfast_leads{job="holdfast",instance="a"}'
        values: '1+0x180'
      - series: 'holdfast_leads{job="holdfast",instance="b"}'
        values: '0+0x180'
      - series: 'holdfast_transactions_unfinished{job="holdfast",instance="b"}'
        values: '100+0x60 900+0x120'
      - series: 'holdfast_transactions_unfinished_limit{job="holdfast",instance="b"}'
        values: '1000+0x60 1000+0x120'
      - series: 'holdfast_live_bytes{job="holdfast",instance="b"}'
        values: '1+0x60 1+0x120'
      - series: 'holdfast_live_limit_bytes{job="holdfast",instance="b"}'
        values: '1000+0x60 1000+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNearLimit"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNearLimit"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastTargetUnreachable
    interval: 1m
    input_series:
      - series: 'holdfast_targets_open{job="holdfast",instance="a"}'
        values: '0+0x60 1+0x120'
      - series: 'holdfast_leads{job="holdfast",instance="a"}'
        values: '1+0x180'
      - series: 'holdfast_leads{job="holdfast",instance="b"}'
        values: '0+0x180'
      - series: 'holdfast_targets_open{job="holdfast",instance="b"}'
        values: '0+0x60 1+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastTargetUnreachable"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastTargetUnreachable"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastCallsFail
    interval: 1m
    input_series:
      - series: 'holdfast_participant_call_seconds_count{job="holdfast",instance="a",op="confirm",result="success"}'
        values: '0+60x60 3660+60x120'
      - series: 'holdfast_participant_call_seconds_count{job="holdfast",instance="a",op="confirm",result="timed_out"}'
        values: '0+1x60 120+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastCallsFail"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastCallsFail"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastCallsWait
    interval: 1m
    input_series:
      - series: 'holdfast_calls_waiting{job="holdfast",instance="a"}'
        values: '3+0x60 500+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastCallsWait"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastCallsWait"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastCommandsWait
    interval: 1m
    input_series:
      - series: 'holdfast_commands_waiting{job="holdfast",instance="a"}'
        values: '3+0x60 5000+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastCommandsWait"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastCommandsWait"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastLogSlow
    interval: 1m
    input_series:
      - series: 'holdfast_log_append_seconds_bucket{job="holdfast",instance="a",le="0.005"}'
        values: '0+600x60 36000+0x120'
      - series: 'holdfast_log_append_seconds_bucket{job="holdfast",instance="a",le="0.5"}'
        values: '0+600x60 36600+600x120'
      - series: 'holdfast_log_append_seconds_bucket{job="holdfast",instance="a",le="+Inf"}'
        values: '0+600x60 36600+600x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastLogSlow"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastLogSlow"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastLogRoomLow
    interval: 1m
    input_series:
      - series: 'holdfast_log_free_bytes{job="holdfast",instance="a"}'
        values: '4000+0x60 600+0x120'
      - series: 'holdfast_log_reserved_bytes{job="holdfast",instance="a"}'
        values: '400+0x60 400+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastLogRoomLow"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastLogRoomLow"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastStoreRoomLow
    interval: 1m
    input_series:
      - series: 'holdfast_store_free_bytes{job="holdfast",instance="a"}'
        values: '4000+0x60 600+0x120'
      - series: 'holdfast_store_reserved_bytes{job="holdfast",instance="a"}'
        values: '256+0x60 256+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastStoreRoomLow"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastStoreRoomLow"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastNoSnapshot
    interval: 1m
    input_series:
      - series: 'holdfast_log_since_snapshot_bytes{job="holdfast",instance="a"}'
        values: '67108864+0x60 300000000+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNoSnapshot"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastNoSnapshot"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastExpiryStalled
    interval: 1m
    input_series:
      - series: 'holdfast_store_expiry_age_seconds{job="holdfast",instance="a"}'
        values: '1+0x60 2000+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastExpiryStalled"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastExpiryStalled"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastRefusing
    interval: 1m
    input_series:
      - series: 'holdfast_http_request_seconds_count{job="holdfast",instance="a",endpoint="begin",status="429"}'
        values: '5+0x60 10+5x120'
      - series: 'holdfast_grpc_request_seconds_count{job="holdfast",instance="a",method="Begin",status="RESOURCE_EXHAUSTED"}'
        values: '5+0x60 5+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastRefusing"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastRefusing"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastRefusing ignores flow rules
    interval: 1m
    input_series:
      - series: 'holdfast_http_request_seconds_count{job="holdfast",instance="a",endpoint="begin",status="429"}'
        values: '0+5x60 350+50x60'
      - series: 'holdfast_rule_begins_total{job="holdfast",instance="a",rule="orders/default/QPS",result="refused"}'
        values: '0+5x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastRefusing"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastRefusing"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastManyConnections
    interval: 1m
    input_series:
      - series: 'holdfast_http_connections{job="holdfast",instance="a"}'
        values: '40+0x60 95+0x120'
      - series: 'holdfast_http_connections_limit{job="holdfast",instance="a"}'
        values: '100+0x180'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastManyConnections"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastManyConnections"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastOutputUnread
    interval: 1m
    input_series:
      - series: 'holdfast_output_dropped_lines_total{job="holdfast",instance="a"}'
        values: '7+0x60 10+5x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastOutputUnread"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastOutputUnread"})'
        eval_time: 75m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: a second participant that is slow says nothing of the whole
    interval: 1m
    input_series:
      - series: 'holdfast_participant_call_seconds_count{job="holdfast",instance="a",op="confirm",result="success"}'
        values: '0+600x120'
      - series: 'holdfast_participant_call_seconds_count{job="holdfast",instance="a",op="confirm",result="timed_out"}'
        values: '0+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="HoldfastCallsFail"})'
        eval_time: 100m
        exp_samples: []
  - name: HoldfastSettingsRefused
    interval: 1m
    input_series:
      - series: 'holdfast_settings_refused{job="holdfast",instance="a"}'
        values: '0+0x60 1+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastSettingsRefused"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastSettingsRefused"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastSettingsStale
    interval: 1m
    input_series:
      - series: 'holdfast_settings_age_seconds{job="holdfast",instance="a"}'
        values: '0+0x60 60+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastSettingsStale"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastSettingsStale"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastJwtKeysStale
    interval: 1m
    input_series:
      - series: 'holdfast_jwt_keys_age_seconds{job="holdfast",instance="a"}'
        values: '0+0x60 60+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastJwtKeysStale"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastJwtKeysStale"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastAccessDenied
    interval: 1m
    input_series:
      - series: 'holdfast_access_denied_total{job="holdfast",instance="a",code="forbidden"}'
        values: '0+0x60 60+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastAccessDenied"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastAccessDenied"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastFlowRuleRefusing
    interval: 1m
    input_series:
      - series: 'holdfast_rule_begins_total{job="holdfast",instance="a",result="refused",rule="r"}'
        values: '0+0x60 60+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastFlowRuleRefusing"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastFlowRuleRefusing"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastBranchUnavailable
    interval: 1m
    input_series:
      - series: 'holdfast_branch_waiting{job="holdfast",instance="a",branch="stock"}'
        values: '3+0x180'
      - series: 'holdfast_branch_slots{job="holdfast",instance="a",branch="stock"}'
        values: '8+0x60 0+0x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastBranchUnavailable"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastBranchUnavailable"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
  - name: HoldfastSpansLost
    interval: 1m
    input_series:
      - series: 'holdfast_spans_total{job="holdfast",instance="a",result="dropped"}'
        values: '0+0x60 60+60x120'
    promql_expr_test:
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastSpansLost"})'
        eval_time: 60m
        exp_samples: []
      - expr: 'count(ALERTS{alertstate="firing",alertname="HoldfastSpansLost"})'
        eval_time: 80m
        exp_samples:
          - labels: '{}'
            value: 1
