# Rules for Prometheus. metrics.md and repair.md say what to do about each alert.
# Adapt the limits to your service, and put in the name of your job.
groups:
  - name: skywalker
    rules:
      - alert: ClusterDown
        expr: absent(up{job="skywalker"} == 1)
        for: 1m
      - alert: NodeDown
        expr: up{job="skywalker"} == 0
        for: 2m
      - alert: ReplicasMissing
        expr: max(skywalker_groups_lacking_replicas > 0)
        for: 2m
      - alert: GroupsUnavailable
        expr: skywalker_groups_unavailable > 0
        for: 30s
      - alert: MachineHangs
        expr: skywalker_groups_hung > 0
        for: 30s
      - alert: GroupsBroken
        expr: max(skywalker_groups_broken) > 0
        for: 30s
      - alert: StatesDiffer
        expr: max(skywalker_groups_disputed) > 0
      - alert: ReplicaRepaired
        expr: increase(skywalker_repairs_total[1h]) > 0
      - alert: CommandsSkipped
        expr: increase(skywalker_commands_skipped_total[1h]) > 0
      - alert: ProposalsFail
        expr: >
          sum(rate(skywalker_proposals_total{status=~"OVERLOADED|UNAVAILABLE|TIMEOUT|CANCELLED|HALTED"}[5m]))
          / sum(rate(skywalker_proposals_total[5m])) > 0.01
        for: 5m
      - alert: ProposalsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(skywalker_proposal_duration_seconds_bucket[5m]))) > 0.25
        for: 5m
      - alert: LogDamaged
        expr: skywalker_log_damaged > 0
      - alert: DiskSlow
        expr: histogram_quantile(0.99, sum by (le, node_id) (rate(skywalker_log_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 5m
      - alert: NodeLags
        expr: min_over_time(skywalker_learning_lag_max_instances[5m]) > 1000
      - alert: StateMachineLags
        expr: min_over_time(skywalker_applying_lag_max_instances[5m]) > 1000
      - alert: ConsumersLag
        expr: min_over_time(skywalker_feed_lag_events[10m]) > 10000
      - alert: ConsumerOvertaken
        expr: max(skywalker_feed_consumers_overtaken) > 0
      - alert: MessagesWait
        expr: min_over_time(skywalker_feed_unanswered_max_messages[10m]) > 100
      - alert: QueueNearlyFull
        expr: >
          skywalker_queue_requests / skywalker_queue_limit_requests > 0.8
          or skywalker_queue_bytes / skywalker_queue_limit_bytes > 0.8
        for: 1m
      - alert: ManyElections
        expr: increase(skywalker_elections_total[10m]) > 5 * skywalker_groups
      - alert: CheckpointsFail
        expr: increase(skywalker_checkpoints_failed_total[1h]) > 0
      - alert: CertificateExpires
        expr: skywalker_certificate_expiry_timestamp_seconds - time() < 14 * 86400
