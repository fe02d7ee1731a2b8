# Prometheus alerting rules. They expect the label job="holdfast". See docs/on-call.md for the runbook and docs/reference/metrics.md
# for the metrics. Every cluster node has all transactions, so transaction alerts fire only on the leader. To test the rules, run
# promtool test rules ops/prometheus/holdfast-alerts-test.yml.
groups:
  - name: holdfast
    rules:
      - alert: HoldfastDown
        expr: >-
          up{job="holdfast"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} is down
          meaning: >-
            The process is down, or Prometheus cannot reach it. A stopped server makes no decisions and calls no
            participants. Accepted transactions are not lost.
          action: >-
            Restart the server and check its log for the cause. Do not delete files in the data directory.
          runbook: docs/on-call.md#holdfastdown
      - alert: HoldfastGone
        expr: >-
          absent(up{job="holdfast"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            Prometheus has no Holdfast targets
          meaning: >-
            No target has the label job="holdfast", so no other alert can fire.
          action: >-
            Fix the Prometheus scrape configuration.
          runbook: docs/on-call.md#holdfastgone
      - alert: HoldfastNotReady
        expr: >-
          holdfast_ready == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} is running but not ready
          meaning: >-
            The server is replaying its log or shutting down.
          action: >-
            Check the server log for startup or shutdown progress.
          runbook: docs/on-call.md#holdfastnotready
      - alert: HoldfastNoLeader
        expr: >-
          max by (job) (holdfast_leads) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.job }} has no leader
          meaning: >-
            The servers respond, but none accepts commands. Transactions cannot begin or be decided, and no participant is
            called.
          action: >-
            Query GET /api/v1/cluster on each node. A cluster requires a quorum of nodes that can reach each other.
          runbook: docs/on-call.md#holdfastnoleader
      - alert: HoldfastRestarting
        expr: >-
          changes(process_start_time_seconds{job="holdfast"}[15m]) >= 3
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} keeps restarting
          meaning: >-
            The server restarted at least three times in 15 minutes. Each restart retries all pending calls.
          action: >-
            Check the log before each restart. Common causes are an out-of-memory error, a full or failing disk, or a
            supervisor that kills the process.
          runbook: docs/on-call.md#holdfastrestarting
      - alert: HoldfastNeedsAttention
        expr: >-
          holdfast_transactions_attention > 0
          and on (job, instance) holdfast_leads == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} transactions on {{ $labels.instance }} need attention
          meaning: >-
            A call failed ten times, or a transaction made no progress for two minutes. Retries continue, and reservations
            remain in place. Or a receiver rejected a committed message, which stays open until it is settled.
          action: >-
            Run ./holdfast tx list --needs-attention, then tx show GID.
          runbook: docs/on-call.md#holdfastneedsattention
      - alert: HoldfastOldUnfinished
        expr: >-
          holdfast_transactions_oldest_seconds > 3600
          and on (job, instance) holdfast_leads == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            A transaction on {{ $labels.instance }} has been unfinished for over an hour
          meaning: >-
            The oldest unfinished transaction is {{ $value | humanizeDuration }} old. Raise the threshold if you have
            long-running Sagas.
          action: >-
            Run ./holdfast tx list --limit 1, then tx show GID.
          runbook: docs/on-call.md#holdfastoldunfinished
      - alert: HoldfastPausedForLong
        expr: >-
          holdfast_transactions_paused > 0
          and on (job, instance) holdfast_leads == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} transactions on {{ $labels.instance }} have been paused for an hour
          meaning: >-
            An operator paused these transactions. Their participants are not called until they are resumed.
          action: >-
            List them with ./holdfast tx list --paused, and resume them.
          runbook: docs/on-call.md#holdfastpausedforlong
      - alert: HoldfastNearLimit
        expr: >-
          (holdfast_transactions_unfinished / holdfast_transactions_unfinished_limit > 0.8
          or holdfast_live_bytes / holdfast_live_limit_bytes > 0.8)
          and on (job, instance) holdfast_leads == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} is close to its transaction limit
          meaning: >-
            Unfinished transactions use {{ $value | humanizePercentage }} of the count or memory limit. At the limit, new
            transactions are rejected; accepted transactions continue.
          action: >-
            Run ./holdfast tx overview to see what blocks them, and fix the cause.
          runbook: docs/on-call.md#holdfastnearlimit
      - alert: HoldfastTargetUnreachable
        expr: >-
          holdfast_targets_open > 0
          and on (job, instance) holdfast_leads == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value }} participants are unreachable from {{ $labels.instance }}
          meaning: >-
            Their circuit breakers are open, so only probe calls are sent. Calls resume automatically when the
            participants recover.
          action: >-
            Run ./holdfast tx overview to see their hosts and ports.
          runbook: docs/on-call.md#holdfasttargetunreachable
      - alert: HoldfastCallsFail
        expr: >-
          sum by (job, instance) (rate(holdfast_participant_call_seconds_count{result!~"success|failure|ongoing"}[10m]))
          / sum by (job, instance) (rate(holdfast_participant_call_seconds_count[10m])) > 0.2
          and sum by (job, instance) (rate(holdfast_participant_call_seconds_count[10m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $value | humanizePercentage }} of participant calls from {{ $labels.instance }} have no definite result
          meaning: >-
            Participants time out, refuse connections, or return unexpected responses. These calls are retried.
          action: >-
            Run ./holdfast tx overview to see the targets and errors.
          runbook: docs/on-call.md#holdfastcallsfail
      - alert: HoldfastCallsWait
        expr: >-
          min_over_time(holdfast_calls_waiting[5m]) > 50
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Participant calls are queuing on {{ $labels.instance }}
          meaning: >-
            At least {{ $value }} calls have been waiting for a worker slot for five minutes. Decisions are not affected.
          action: >-
            Compare holdfast_workers_calls with holdfast_workers_slots. If there are no slots, no worker is connected. If
            all slots are in use, add workers.
          runbook: docs/on-call.md#holdfastcallswait
      - alert: HoldfastCommandsWait
        expr: >-
          min_over_time(holdfast_commands_waiting[5m]) > 1000
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Commands are queuing on {{ $labels.instance }}
          meaning: >-
            The log queue has contained at least {{ $value }} commands for five minutes. At 65,536, new commands are
            rejected.
          action: >-
            Check HoldfastLogSlow, because the usual cause is a slow disk. Otherwise, the machine is overloaded.
          runbook: docs/on-call.md#holdfastcommandswait
      - alert: HoldfastLogSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(holdfast_log_append_seconds_bucket[10m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            High log write latency on {{ $labels.instance }}
          meaning: >-
            The p99 latency of log writes is {{ $value | humanizeDuration }}. This delays every begin and every decision.
          action: >-
            Check for competing disk I/O, disk errors and volume throttling.
          runbook: docs/on-call.md#holdfastlogslow
      - alert: HoldfastLogRoomLow
        expr: >-
          holdfast_log_free_bytes < 2 * holdfast_log_reserved_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            The log on {{ $labels.instance }} is nearly full
          meaning: >-
            {{ $value | humanize1024 }}B are free, less than twice the reserve for accepted transactions. When only the
            reserve is left, new transactions are rejected. Snapshots free log space.
          action: >-
            Check HoldfastNoSnapshot and the data disk. Do not delete log files.
          runbook: docs/on-call.md#holdfastlogroomlow
      - alert: HoldfastStoreRoomLow
        expr: >-
          holdfast_store_free_bytes < 4 * holdfast_store_reserved_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            The data disk on {{ $labels.instance }} is nearly full
          meaning: >-
            {{ $value | humanize1024 }}B are free, less than four times the reserve for accepted transactions. When only
            the reserve is left, new transactions are rejected.
          action: >-
            Free up disk space, or shorten retention. Do not delete store files.
          runbook: docs/on-call.md#holdfaststoreroomlow
      - alert: HoldfastNoSnapshot
        expr: >-
          holdfast_log_since_snapshot_bytes > 134217728
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            Snapshots are overdue on {{ $labels.instance }}
          meaning: >-
            {{ $value | humanize1024 }}B of log data have been written since the last snapshot. The threshold is four
            times the cluster default of store.snapshotBytes. Log space is not freed, and restarts take longer.
          action: >-
            Check the server log for store errors, and check the data disk.
          runbook: docs/on-call.md#holdfastnosnapshot
      - alert: HoldfastExpiryStalled
        expr: >-
          holdfast_store_expiry_age_seconds > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            Retention cleanup is falling behind on {{ $labels.instance }}
          meaning: >-
            Cleanup last caught up {{ $value | humanizeDuration }} ago; normally it does so every second. The store keeps
            growing.
          action: >-
            Check the server log for store errors, and check the load on the data disk.
          runbook: docs/on-call.md#holdfastexpirystalled
      - alert: HoldfastRefusing
        expr: >-
          sum by (job, instance) (rate({__name__=~"holdfast_http_request_seconds_count|holdfast_grpc_request_seconds_count"
          ,status=~"429|RESOURCE_EXHAUSTED"}[5m])) > 0
          unless sum by (job, instance) (rate({__name__=~"holdfast_http_request_seconds_count|holdfast_grpc_request_seconds_count"
          ,status=~"429|RESOURCE_EXHAUSTED"}[5m]))
          <= on (job) group_left () 1.1 * sum by (job) (rate(holdfast_rule_begins_total{result="refused"}[5m]))
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} is rejecting requests because a limit is reached
          meaning: >-
            {{ $value | humanize }} requests per second are rejected with 429 overloaded. They have no effect, and clients
            should retry them later.
          action: >-
            The error responses name the limit. Check HoldfastNearLimit, HoldfastLogRoomLow, HoldfastStoreRoomLow and
            HoldfastCommandsWait.
          runbook: docs/on-call.md#holdfastrefusing
      - alert: HoldfastManyConnections
        expr: >-
          holdfast_http_connections / holdfast_http_connections_limit > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is close to its connection limit
          meaning: >-
            {{ $value | humanizePercentage }} of the allowed connections are open. At the limit, new connections replace
            idle ones. If none is idle, requests on new connections are rejected.
          action: >-
            Raise the open file limit (ulimit -n), or reduce the size of the clients' connection pools.
          runbook: docs/on-call.md#holdfastmanyconnections
      - alert: HoldfastOutputUnread
        expr: >-
          increase(holdfast_output_dropped_lines_total[10m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is dropping log output
          meaning: >-
            {{ $value | humanize }} log lines were dropped in ten minutes. Transaction processing is not affected.
          action: >-
            Check the consumer of stdout and stderr, such as the log shipper, the container runtime or a suspended
            terminal.
          runbook: docs/on-call.md#holdfastoutputunread
  - name: holdfast-platform
    rules:
      - alert: HoldfastSettingsRefused
        expr: >-
          holdfast_settings_refused == 1 or holdfast_settings_unsaved == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot apply or save its settings
          meaning: >-
            Recent changes, including revoked tokens, are not in force or may not survive a restart.
          action: >-
            Read the cause in the log or in GET /api/v1/settings, and correct the document or the data directory.
          runbook: docs/on-call.md#holdfastsettingsrefused
      - alert: HoldfastSettingsStale
        expr: >-
          holdfast_settings_age_seconds > 300
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot read its settings
          meaning: >-
            The source has been unreadable for {{ $value | humanizeDuration }}. The node misses all changes.
          action: >-
            Restore the file, or the key and the connection to etcd.
          runbook: docs/on-call.md#holdfastsettingsstale
      - alert: HoldfastJwtKeysStale
        expr: >-
          holdfast_jwt_keys_age_seconds > 300
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} cannot download the identity provider's keys
          meaning: >-
            JWTs with a new key are rejected. Services with static tokens are not affected.
          action: >-
            Check jwt.jwksUri and the identity provider.
          runbook: docs/on-call.md#holdfastjwtkeysstale
      - alert: HoldfastAccessDenied
        expr: >-
          rate(holdfast_access_denied_total[5m]) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} keeps denying requests
          meaning: >-
            {{ $value | humanize }} requests per second fail as {{ $labels.code }}.
          action: >-
            Find the token and address in the audit log.
          runbook: docs/on-call.md#holdfastaccessdenied
      - alert: HoldfastFlowRuleRefusing
        expr: >-
          rate(holdfast_rule_begins_total{result="refused"}[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            The flow rule {{ $labels.rule }} is refusing transactions
          meaning: >-
            {{ $value | humanize }} new transactions per second are refused. Running transactions continue.
          action: >-
            Check the caller and its participants, or raise the rule's count.
          runbook: docs/on-call.md#holdfastflowrulerefusing
      - alert: HoldfastBranchUnavailable
        expr: >-
          holdfast_branch_waiting > 0 and holdfast_branch_slots == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            No instance provides the branch {{ $labels.branch }}
          meaning: >-
            {{ $value }} calls are waiting, and their transactions keep their reservations.
          action: >-
            Start the service, and check that its token may offer the branch.
          runbook: docs/on-call.md#holdfastbranchunavailable
      - alert: HoldfastSpansLost
        expr: >-
          rate(holdfast_spans_total{result!="exported"}[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} is losing spans
          meaning: >-
            Traces are incomplete. Transaction processing is not affected.
          action: >-
            Check the collector, or lower the sampling ratio.
          runbook: docs/on-call.md#holdfastspanslost
