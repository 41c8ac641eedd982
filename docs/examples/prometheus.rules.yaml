# Alerting rules for Prometheus 2.x and 3.x. Load them with:  rule_files: [prometheus.rules.yaml]
# Scrape nodes and store members as job "headgate", or change the job name in the first rule.
groups:
  - name: headgate
    rules:
      - alert: HeadgateGone
        expr: up{job="headgate"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is down"
          do: "Run headgate nodes to see which nodes are lost and since when."
      - alert: HeadgateNotReady
        expr: headgate_ready == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          do: "Run headgate status for the reason."
      - alert: HeadgateShedsLoad
        expr: sum by (job, instance) (rate(headgate_memory_shed_total{action!="closed-idle"}[5m])) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} is short of memory, and gives up requests"
          do: "Run headgate status for the uses of its memory. Raise its limit, or add nodes."

      # A drained site is not an outage.
      - alert: HeadgateSiteDown
        expr: headgate_dns_site_up == 0 unless headgate_dns_site_drained == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} reports {{ $labels.host }} down at site {{ $labels.site }}"
          do: "Run headgate dns explain {{ $labels.host }} ADDRESS for the reason."
      - alert: HeadgateSecondaryLags
        expr: min by (job, zone, secondary) (headgate_dns_secondary_lag_seconds) > 300
        labels: { severity: ticket }
        annotations:
          summary: "The secondary {{ $labels.secondary }} has not had the serial of {{ $labels.zone }} for five minutes"
          do: "Run headgate status for the reason. Drains do not reach that secondary's clients."
      - alert: HeadgateTransfersOutOfDate
        expr: headgate_dns_transfer_current == 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} does not transfer the records that it serves for {{ $labels.zone }}"
          do: "Run headgate status for the reason."
      - alert: HeadgateWriterProblem
        expr: headgate_writer_problem == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has no writer for {{ $labels.data_store }}, a lost one, or another than the store"
          do: "Run headgate status, and headgate drill writer {{ $labels.data_store }}."
      - alert: HeadgateDrainForgotten
        expr: max by (job, site) (headgate_dns_site_drained) == 1
        for: 1d
        labels: { severity: ticket }
        annotations:
          summary: "Site {{ $labels.site }} has been drained for a day"
          do: "Check headgate why site {{ $labels.site }}, then run headgate undrain site {{ $labels.site }}."
      # A measured map needs its interval and the TTL to move clients.
      - alert: HeadgateSiteOverloaded
        expr: max by (job, map, site) (headgate_measured_map_site_load > headgate_measured_map_site_capacity)
        for: 10m
        labels: { severity: page }
        annotations:
          summary: "Site {{ $labels.site }} has more load than capacity, and the map {{ $labels.map }} does not relieve it"
          do: "Run headgate dns status {{ $labels.map }} for the reason."
      - alert: HeadgateMeasuredMapStale
        expr: headgate_measured_map_stale == 1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} gets no updates for the map {{ $labels.map }}"
          do: "Run headgate dns status {{ $labels.map }}, headgate nodes and headgate store status."
      - alert: HeadgateTooFewEndpoints
        expr: max by (job, pool) (headgate_pool_panic_workers) > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Pool {{ $labels.pool }} has too few healthy endpoints and is in panic mode"
          do: "Run headgate status to list the endpoints."

      # The cache hides these failures from clients and from the error ratio.
      - alert: HeadgateServingStale
        expr: sum by (job, host, route) (rate(headgate_cache_requests_total{outcome="stale"}[2m])) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "Route {{ $labels.route }} of {{ $labels.host }} serves stale responses, because its endpoints fail"
          do: "Run headgate tail --cache stale --steps for the failed attempts."
      - alert: HeadgateCacheDiskFailing
        expr: headgate_cache_disk_failing == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "The cache of {{ $labels.instance }} cannot use its disk"
          do: "Run headgate status for the reason."

      # The node keeps serving the previous configuration, but cannot restart with the rejected file.
      - alert: HeadgateConfigurationRefused
        expr: headgate_config_refused == 1
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} rejected its configuration and serves the previous one"
          do: "Run headgate status for the errors."
      - alert: HeadgateClockWrong
        expr: headgate_clock_skew_seconds > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the fleet's time"
          do: "Check NTP on that machine."
      - alert: HeadgateOpenDoors
        expr: headgate_config_open_doors == 1
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} responds with 503 on routes that do not say who may use them"
          do: "Run headgate status for the keys to add."
      - alert: HeadgateNodeBehind
        expr: headgate_config_revision < headgate_config_newest_revision
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} does not serve the latest revision"
          do: "Run headgate nodes for the reason."

      # A rolled-back change is not live. The alert ends after an hour, or when the next rollout starts.
      - alert: HeadgateRolloutRolledBack
        expr: >-
          max by (job) (
            headgate_rollout_state{state="rolled-back"} == 1
            and ignoring (state) time() - headgate_rollout_ended_timestamp_seconds < 3600
          )
        labels: { severity: ticket }
        annotations:
          summary: "A configuration change failed a gate of its rollout, and was rolled back"
          do: "Run headgate rollout status for the evidence."
      # Inconclusive results may double a stage. A node without the store does not know that a rollout has moved.
      - alert: HeadgateRolloutStalled
        expr: >-
          max by (job) (
            headgate_rollout_stage_seconds > 2 * headgate_rollout_bake_seconds + 900
            and headgate_config_store_up == 1
          )
        labels: { severity: ticket }
        annotations:
          summary: "A rollout has been in one stage for {{ $value | humanizeDuration }}, and blocks other changes"
          do: "Run headgate rollout status for the reason, then headgate rollout promote or abort."
      - alert: HeadgateCandidateNotReverted
        expr: headgate_rollout_candidate == 1 and headgate_rollout_ended_timestamp_seconds
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} still serves the candidate of a rollout that has ended"
          do: "Run headgate status on it to see why it cannot load the stable revision."

      # CRLs and short-lived certificates are always near their expiry, so they count only once they are due.
      - alert: HeadgateCertificateEnds
        expr: >-
          headgate_certificate_end_timestamp_seconds - time() < 14 * 86400
          unless headgate_certificate_due_timestamp_seconds > time()
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          do: "Replace the certificate file. Headgate reloads it automatically."
      - alert: HeadgateCertificateEndsNow
        expr: >-
          headgate_certificate_end_timestamp_seconds - time() < 2 * 86400
          unless headgate_certificate_due_timestamp_seconds > time()
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.file }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          do: "Replace the certificate file. Headgate reloads it automatically."

      - alert: HeadgateMachineCertificateNotRenewed
        expr: headgate_certificate_renewal_failing == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot renew the certificate with which it uses the store"
          do: "Check that it reaches a member's client port, and that headgate cluster list has it."

      # Managed certificates may live for only days, so these rules depend on each certificate's lifetime.
      - alert: HeadgateManagedCertificateOverdue
        expr: max by (job, name) (headgate_managed_certificate_overdue) == 1
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: "The certificate of {{ $labels.name }} is missing, revoked or not being renewed"
          do: "Run headgate certs list '{{ $labels.name }}' for the error and advice."
      - alert: HeadgateManagedCertificateEnds
        expr: >-
          min by (job, name) (
            (headgate_managed_certificate_end_timestamp_seconds - time())
            / (headgate_managed_certificate_end_timestamp_seconds
               - headgate_managed_certificate_start_timestamp_seconds)
          ) < 0.1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The certificate of {{ $labels.name }} has less than a tenth of its lifetime left"
          do: "Run headgate certs list '{{ $labels.name }}' for the error and advice."
      - alert: HeadgateCertificateStorageDown
        expr: headgate_certificate_storage_up == 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot read or write managed certificates"
          do: "Run headgate status for the reason."

      - alert: HeadgateZoneBogus
        expr: max by (job, zone) (headgate_dnssec_bogus) == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "The parent's DS record matches no key of {{ $labels.zone }}, so resolvers reject the zone"
          do: "Run headgate dnssec status {{ $labels.zone }}."
      - alert: HeadgateZoneKeysUnavailable
        expr: headgate_dnssec_state{state="unavailable"} == 1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} cannot read the keys of {{ $labels.zone }}, and returns SERVFAIL"
          do: "Run headgate dnssec status on that node for the reason."
      - alert: HeadgateZoneKeysNeedAttention
        expr: >-
          max by (job, zone) (headgate_dnssec_warnings + headgate_dnssec_action_needed) > 0
          or max by (job, zone) (headgate_dnssec_waiting{reason=~"nodes|name-servers"}) == 1
        for: 1d
        labels: { severity: ticket }
        annotations:
          summary: "The keys of {{ $labels.zone }} have a warning, or wait for a server or the registrar"
          do: "Run headgate dnssec status {{ $labels.zone }} for the next step."
      - alert: HeadgateZoneKeysNotManaged
        expr: >-
          time() - max by (job, zone) (headgate_dnssec_checked_timestamp_seconds) > 3 * 3600
          or max by (job, zone) (headgate_dnssec_state{state="pending"}) == 1
          or headgate_dnssec_storage_up == 0
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "DNSSEC keys cannot be stored, or their delegation is no longer checked"
          do: "Run headgate status for the reason."
      - alert: HeadgateSigningOverloaded
        expr: rate(headgate_dnssec_overloaded_total[5m]) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot sign denials as fast as they are queried"
          do: "Check for a flood of random names, or add nodes."

      - alert: HeadgateScalingBlocked
        expr: >-
          max by (job, scaling) (headgate_scaling_blocked{cause=~"paused|competing-autoscaler|backoff|actuator"}) == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Autoscaling of {{ $labels.scaling }} is paused or failing"
          do: "Run headgate status for the cause. After an external change, run headgate scale resume."

      # Nodes keep serving without the store, but receive no configuration changes.
      - alert: HeadgateStoreOutOfReach
        expr: headgate_config_store_up == 0
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot reach the configuration store"
          do: "Run headgate store status with all endpoints."
      - alert: HeadgateStoreWithoutLeader
        expr: headgate_store_has_leader == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Store member {{ $labels.instance }} has no leader and cannot accept writes"
          do: "Run headgate store status with all endpoints to see which members respond."
      - alert: HeadgateMemberBehind
        expr: >-
          headgate_store_applied_slot
          < on (job) group_left () (max by (job) (headgate_store_applied_slot) - 10000)
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Store member {{ $labels.instance }} is lagging; writes may stall if another member fails"
          do: "Check its disk, its network and headgate_store_disk_sync_seconds."
      - alert: HeadgateStoreFillsUp
        expr: headgate_store_bytes > 0.8 * headgate_store_quota_bytes
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The store on {{ $labels.instance }} uses {{ $value | humanize1024 }}B, over 80% of its quota"
          do: "Run headgate store compact, or raise --quota-backend-bytes."
      - alert: HeadgateStoreFileDamaged
        expr: increase(headgate_store_file_damages_total[1h]) > 0
        labels: { severity: ticket }
        annotations:
          summary: "Store member {{ $labels.instance }} found damage in its page file or log"
          do: "Check the disk. Run headgate store status to see whether the member has repaired the file."
      # A member that has never made a backup has an interval, but no timestamp.
      - alert: HeadgateBackupOld
        expr: >-
          time() - (headgate_backup_verified_timestamp_seconds or 0 * headgate_backup_interval_seconds)
          > 2 * headgate_backup_interval_seconds
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Store member {{ $labels.instance }} has no verified backup from the last two intervals"
          do: "Read the reason in the member's log, or on the console's Store page."
      - alert: HeadgateBackupFailing
        expr: headgate_backup_failing == 1
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: "The scheduled backups of store member {{ $labels.instance }} keep failing"
          do: "Read the reason in the member's log. Check the destination's free space, or the command."
      - alert: HeadgateMemberInTrouble
        expr: headgate_store_errors > 0 or headgate_store_alarms > 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Store member {{ $labels.instance }} reports errors or alarms"
          do: "Run headgate store status for details."

      # One node exports the series of topics and subscriptions, and another may take over. "max by" hides the move.
      - alert: HeadgateBacklogOld
        expr: max by (job, topic) (headgate_topic_oldest_age_seconds) > 3600
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "An event of topic {{ $labels.topic }} has been undelivered for {{ $value | humanizeDuration }}"
          do: "Run headgate delivery list --topic {{ $labels.topic }} to see which subscriber is behind."
      - alert: HeadgateDeadLetters
        expr: max by (job, topic) (headgate_topic_dead_letters) > 0
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "Topic {{ $labels.topic }} has {{ $value }} dead letters"
          do: "Run headgate delivery dead-letters SUBSCRIPTION, then retry or discard them."
      - alert: HeadgateEventsLost
        expr: max by (job, topic) (headgate_topic_unacknowledged_lost_events) > 0
        labels: { severity: page }
        annotations:
          summary: "Subscriptions of topic {{ $labels.topic }} have lost {{ $value }} events that Kafka no longer has"
          do: "Run headgate status for their names. Publish the events again, then run headgate delivery acknowledge."
      - alert: HeadgateEventStoreFillsUp
        expr: max by (job) (headgate_delivery_pinned_bytes / headgate_delivery_quota_bytes) > 0.8
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "Undelivered events use {{ $value | humanizePercentage }} of delivery.quota"
          do: "Run headgate status to see which subscription has them. Publishers are rejected at 100%."
      - alert: HeadgateNotDelivering
        expr: headgate_delivery_lease == 0 or headgate_delivery_store_up == 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} cannot use the event store, so it delivers no events"
          do: "Run headgate status for the reason."
