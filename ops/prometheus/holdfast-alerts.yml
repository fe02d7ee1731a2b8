# Alerts for Prometheus. They expect the label job="holdfast". docs/on-call.md explains what to do about each alert, docs/reference/metrics.md
# explains the metrics. Every node of a group knows all transactions, so alerts about transactions fire only for the leader. Checked by
# AlarmRulesTest: promtool test rules ops/prometheus/holdfast-alerts-test.yml.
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
            No answer from {{ $labels.instance }}
          meaning: >-
            The process is down, or Prometheus cannot reach it. Until it is back it takes no decisions and calls no
            participants. Accepted transactions are not lost.
          action: >-
            Start it again, and find the cause in its log. Do not delete files in its data directory.
          runbook: docs/on-call.md#holdfastdown
      - alert: HoldfastGone
        expr: >-
          absent(up{job="holdfast"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            Prometheus monitors no Holdfast server
          meaning: >-
            No target has the label job="holdfast", so no other alert can fire.
          action: >-
            Correct the configuration of Prometheus.
          runbook: docs/on-call.md#holdfastgone
      - alert: HoldfastNotReady
        expr: >-
          holdfast_ready == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} answers but accepts no requests
          meaning: >-
            It is still reading its log, or it is stopping.
          action: >-
            Its log output shows the progress of the start, or what the stop waits for.
          runbook: docs/on-call.md#holdfastnotready
      - alert: HoldfastNoLeader
        expr: >-
          max by (job) (holdfast_leads) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            No server of {{ $labels.job }} leads
          meaning: >-
            The servers answer, but none of them accepts commands: no transaction can begin or be decided, and no
            participant is called.
          action: >-
            Query GET /api/v1/cluster on each node. A group needs a majority of nodes that can reach each other.
          runbook: docs/on-call.md#holdfastnoleader
      - alert: HoldfastRestarting
        expr: >-
          changes(process_start_time_seconds{job="holdfast"}[15m]) >= 3
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} restarts repeatedly
          meaning: >-
            It ended at least three times in 15 minutes. Each start repeats all owed calls.
          action: >-
            Read the last lines of its log before each end: out of memory, a full or failing disk, or a supervisor that
            kills it.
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
            {{ $value }} transactions of {{ $labels.instance }} need attention
          meaning: >-
            A call failed ten times, or a transaction made no progress for two minutes. Calls continue, and what the
            transactions hold stays held.
          action: >-
            ./holdfast tx list --needs-attention, then tx show GID.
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
            A transaction of {{ $labels.instance }} has been unfinished for over an hour
          meaning: >-
            The oldest unfinished transaction is {{ $value | humanizeDuration }} old. If your Sagas are meant to run so
            long, raise the threshold.
          action: >-
            ./holdfast tx list --limit 1, then tx show GID.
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
            {{ $value }} transactions of {{ $labels.instance }} have been paused for an hour
          meaning: >-
            An operator stopped their calls. They wait until an operator resumes them.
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
            {{ $labels.instance }} will soon refuse new transactions
          meaning: >-
            Unfinished transactions use {{ $value | humanizePercentage }} of their limit in number or bytes. At the limit
            begin is refused, and accepted transactions continue.
          action: >-
            ./holdfast tx list --group shows what they wait for. Repair that.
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
            {{ $value }} participants cannot be reached from {{ $labels.instance }}
          meaning: >-
            Their circuit breakers are open: calls wait, and single probes test the participants. Calls continue
            automatically when the participants are back.
          action: >-
            ./holdfast tx list --group shows their hosts and ports.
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
            {{ $value | humanizePercentage }} of the calls of {{ $labels.instance }} get no definite answer
          meaning: >-
            Participants time out, refuse connections, or answer neither success nor failure. Such calls are repeated.
          action: >-
            ./holdfast tx list --group shows target and error.
          runbook: docs/on-call.md#holdfastcallsfail
      - alert: HoldfastCallsWait
        expr: >-
          min_over_time(holdfast_calls_waiting[5m]) > 50
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Calls to participants wait for a free slot at {{ $labels.instance }}
          meaning: >-
            For five minutes at least {{ $value }} due calls waited for a worker. Decisions are still taken.
          action: >-
            Compare holdfast_workers_calls with holdfast_workers_slots. No slots: no worker is connected. All slots in
            use: there are too few workers.
          runbook: docs/on-call.md#holdfastcallswait
      - alert: HoldfastCommandsWait
        expr: >-
          min_over_time(holdfast_commands_waiting[5m]) > 1000
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            Commands queue up at {{ $labels.instance }}
          meaning: >-
            For five minutes at least {{ $value }} commands waited for the log. At 65,536 they are refused.
          action: >-
            Check HoldfastLogSlow: the cause is nearly always the disk. Otherwise the load is too high for the machine.
          runbook: docs/on-call.md#holdfastcommandswait
      - alert: HoldfastLogSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(holdfast_log_append_seconds_bucket[10m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The log disk of {{ $labels.instance }} is slow
          meaning: >-
            One in a hundred entries takes {{ $value | humanizeDuration }} or longer to become durable. Every begin and
            every decision waits for that.
          action: >-
            Check what else uses the disk, and whether it is failing or throttled.
          runbook: docs/on-call.md#holdfastlogslow
      - alert: HoldfastLogRoomLow
        expr: >-
          holdfast_log_free_bytes < 2 * holdfast_log_reserved_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            The log of {{ $labels.instance }} is nearly full
          meaning: >-
            {{ $value | humanize1024 }}B are free. At half of that begin is refused; the rest is reserved for accepted
            transactions. Snapshots free space.
          action: >-
            Check HoldfastNoSnapshot and the disk of the store. Do not delete files of the log.
          runbook: docs/on-call.md#holdfastlogroomlow
      - alert: HoldfastStoreRoomLow
        expr: >-
          holdfast_store_free_bytes < 4 * holdfast_store_reserved_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: >-
            The disk of the store of {{ $labels.instance }} is nearly full
          meaning: >-
            {{ $value | humanize1024 }}B are free. At a quarter of that begin is refused; the rest is reserved for accepted
            transactions.
          action: >-
            Free space on the disk, or shorten retention. Do not delete files of the store.
          runbook: docs/on-call.md#holdfaststoreroomlow
      - alert: HoldfastNoSnapshot
        expr: >-
          holdfast_log_since_snapshot_bytes > 134217728
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: >-
            {{ $labels.instance }} takes no snapshots
          meaning: >-
            {{ $value | humanize1024 }}B of log are in no snapshot. A snapshot is due after store.snapshotBytes; this threshold
            is four times its default. The log frees no space, and a start takes longer.
          action: >-
            Look at its log for errors of the store, and at the disk of the store.
          runbook: docs/on-call.md#holdfastnosnapshot
      - alert: HoldfastExpiryStalled
        expr: >-
          holdfast_store_expiry_age_seconds > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: >-
            The archive of {{ $labels.instance }} no longer deletes old transactions
          meaning: >-
            Retention last completed {{ $value | humanizeDuration }} ago; normally it does every second. The store grows.
          action: >-
            Look at its log for errors of the store, and at the load of its disk.
          runbook: docs/on-call.md#holdfastexpirystalled
      - alert: HoldfastRefusing
        expr: >-
          sum by (job, instance) (rate({__name__=~"holdfast_http_request_seconds_count|holdfast_grpc_request_seconds_count"
          ,status=~"429|RESOURCE_EXHAUSTED"}[5m])) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: >-
            {{ $labels.instance }} refuses requests because a limit is reached
          meaning: >-
            {{ $value | humanize }} requests per second are answered 429 overloaded. They have no effect; clients should
            repeat them later.
          action: >-
            The error messages name the limit. Check HoldfastNearLimit, HoldfastLogRoomLow, HoldfastStoreRoomLow,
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
            {{ $labels.instance }} has nearly reached its limit of connections
          meaning: >-
            {{ $value | humanizePercentage }} of the allowed connections are open. At the limit idle ones are closed for new
            ones. If all are in use, requests on new ones are refused.
          action: >-
            Raise the limit of open files (ulimit -n), or reduce the connection pools of the clients.
          runbook: docs/on-call.md#holdfastmanyconnections
      - alert: HoldfastOutputUnread
        expr: >-
          increase(holdfast_output_dropped_lines_total[10m]) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: >-
            The output of {{ $labels.instance }} is not being read
          meaning: >-
            {{ $value | humanize }} lines of its log were dropped in ten minutes. The server continues to work.
          action: >-
            Check the reader of its stdout and stderr: a log shipper, a container runtime, a stopped terminal.
          runbook: docs/on-call.md#holdfastoutputunread
