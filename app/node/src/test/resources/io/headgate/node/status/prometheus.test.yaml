# What `promtool test rules` is given: bad nights, and which alerts ring.
rule_files: [../../../../../../../../../docs/examples/prometheus.rules.yaml]
evaluation_interval: 1m
tests:
  - name: a site that is down rings, one that somebody has drained does not until it is forgotten
    interval: 1m
    input_series:
      - { series: 'headgate_dns_site_up{job="headgate",instance="a",host="shop",site="east"}', values: 0x1500 }
      - { series: 'headgate_dns_site_drained{job="headgate",instance="a",host="shop",site="east"}', values: 0x1500 }
      - { series: 'headgate_dns_site_up{job="headgate",instance="a",host="shop",site="west"}', values: 0x1500 }
      - { series: 'headgate_dns_site_drained{job="headgate",instance="a",host="shop",site="west"}', values: 1x1500 }
    promql_expr_test:
      - expr: ALERTS{alertname="HeadgateSiteDown",alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: >-
              ALERTS{alertname="HeadgateSiteDown",alertstate="firing",severity="page",job="headgate",instance="a",host="shop",site="east"}
            value: 1
      - expr: ALERTS{alertname="HeadgateDrainForgotten",alertstate="firing"}
        eval_time: 23h
      - expr: ALERTS{alertname="HeadgateDrainForgotten",alertstate="firing"}
        eval_time: 1450m
        exp_samples:
          - labels: 'ALERTS{alertname="HeadgateDrainForgotten",alertstate="firing",severity="ticket",job="headgate",site="west"}'
            value: 1

  - name: rejecting requests for lack of memory rings, and closing idle connections does not
    interval: 1m
    input_series:
      - { series: 'headgate_memory_shed_total{job="headgate",instance="a",action="rejected-request"}', values: 0+9x15 }
      - { series: 'headgate_memory_shed_total{job="headgate",instance="b",action="closed-idle"}', values: 0+9x15 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="HeadgateShedsLoad",instance="a"}', value: 1 }

  - name: a lasting overload and a stale map ring, and an overload that the map ends does not
    interval: 1m
    input_series:
      - { series: 'headgate_measured_map_site_load{job="headgate",instance="a",map="world",site="east"}', values: 150x15 }
      - { series: 'headgate_measured_map_site_capacity{job="headgate",instance="a",map="world",site="east"}', values: 100x15 }
      - { series: 'headgate_measured_map_site_load{job="headgate",instance="a",map="world",site="west"}', values: 150x3 80x12 }
      - { series: 'headgate_measured_map_site_capacity{job="headgate",instance="a",map="world",site="west"}', values: 100x15 }
      - { series: 'headgate_measured_map_stale{job="headgate",instance="b",map="world"}', values: 1x15 }
    promql_expr_test:
      - expr: count by (alertname, site) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="HeadgateSiteOverloaded",site="east"}', value: 1 }
          - { labels: '{alertname="HeadgateMeasuredMapStale"}', value: 1 }

  - name: lasting stale responses and a failing cache disk ring, and a brief failure does not
    interval: 1m
    input_series:
      - { series: 'headgate_cache_requests_total{job="headgate",route="down",outcome="stale"}', values: 0+9x20 }
      - { series: 'headgate_cache_requests_total{job="headgate",route="blip",outcome="stale"}', values: 0x14 9x5 }
      - { series: 'headgate_cache_requests_total{job="headgate",route="blip",outcome="updating"}', values: 0+9x20 }
      - { series: 'headgate_cache_disk_failing{job="headgate",instance="a"}', values: 1x20 }
    promql_expr_test:
      - expr: count by (alertname, route) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="HeadgateServingStale",route="down"}', value: 1 }
          - { labels: '{alertname="HeadgateCacheDiskFailing"}', value: 1 }

  - name: a secondary that lags for every node rings, and so does a node that transfers old records
    interval: 1m
    input_series:
      - { series: 'headgate_dns_secondary_lag_seconds{job="headgate",instance="a",zone="z",secondary="dead"}', values: 0+60x9 }
      - { series: 'headgate_dns_secondary_lag_seconds{job="headgate",instance="a",zone="z",secondary="fine"}', values: 0+60x9 }
      - { series: 'headgate_dns_secondary_lag_seconds{job="headgate",instance="b",zone="z",secondary="fine"}', values: 0x9 }
      - { series: 'headgate_dns_transfer_current{job="headgate",instance="a",zone="z"}', values: 0x9 }
      - { series: 'headgate_dns_transfer_current{job="headgate",instance="b",zone="z"}', values: 1 0 1x7 }
    promql_expr_test:
      - expr: count by (alertname, instance, secondary) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="HeadgateSecondaryLags",secondary="dead"}', value: 1 }
          - { labels: '{alertname="HeadgateTransfersOutOfDate",instance="a"}', value: 1 }

  - name: a missing or differing writer rings, and the moment between a fence and a promotion does not
    interval: 1m
    input_series:
      - { series: 'headgate_writer_problem{job="headgate",instance="fenced",data_store="orders"}', values: 0 1x9 }
      - { series: 'headgate_writer_problem{job="headgate",instance="differs",data_store="orders"}', values: 0 1x9 }
      - { series: 'headgate_writer_problem{job="headgate",instance="moved",data_store="orders"}', values: 0 0 1 0x7 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
      - expr: count by (alertname, instance, data_store) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="HeadgateWriterProblem",instance="fenced",data_store="orders"}', value: 1 }
          - { labels: '{alertname="HeadgateWriterProblem",instance="differs",data_store="orders"}', value: 1 }

  - name: a certificate rings two weeks ahead, and louder two days ahead
    interval: 1h
    input_series:
      # Time starts in 1970. The first has 13 days left, and 42 hours in its third hour.
      - { series: 'headgate_certificate_end_timestamp_seconds{job="headgate",instance="a",file="web.pem"}', values: 1123200 1123200 158400 }
      - { series: 'headgate_certificate_end_timestamp_seconds{job="headgate",instance="a",file="new.pem"}', values: 9000000x2 }
    promql_expr_test:
      - expr: count by (alertname, file) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - { labels: '{alertname="HeadgateCertificateEnds",file="web.pem"}', value: 1 }
      - expr: count by (alertname, file) (ALERTS{alertstate="firing"})
        eval_time: 2h
        exp_samples:
          - { labels: '{alertname="HeadgateCertificateEnds",file="web.pem"}', value: 1 }
          - { labels: '{alertname="HeadgateCertificateEndsNow",file="web.pem"}', value: 1 }

  - name: a machine that cannot renew its certificate fires, and a short outage of the members does not
    interval: 1m
    input_series:
      - { series: 'headgate_certificate_renewal_failing{instance="isolated"}', values: 0 1x20 }
      - { series: 'headgate_certificate_renewal_failing{instance="brief"}', values: 0x10 1x10 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="HeadgateMachineCertificateNotRenewed",instance="isolated"}', value: 1 }]

  - name: a managed certificate rings by its own lifetime, and not while its first order is in flight
    interval: 1m
    input_series:
      # Valid for 1000 minutes.
      - { series: 'headgate_managed_certificate_start_timestamp_seconds{job="headgate",name="old"}', values: 0x1000 }
      - { series: 'headgate_managed_certificate_end_timestamp_seconds{job="headgate",name="old"}', values: 60000x1000 }
      - { series: 'headgate_managed_certificate_overdue{job="headgate",name="old"}', values: 0x750 1x250 }
      - { series: 'headgate_managed_certificate_overdue{job="headgate",name="new"}', values: 1x5 0x995 }
      - { series: 'headgate_certificate_storage_up{job="headgate"}', values: 1x850 0x150 }
    promql_expr_test:
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 5m
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 800m
        exp_samples: [{ labels: '{alertname="HeadgateManagedCertificateOverdue",name="old"}', value: 1 }]
      - expr: count by (alertname, name) (ALERTS{alertstate="firing"})
        eval_time: 920m
        exp_samples:
          - { labels: '{alertname="HeadgateManagedCertificateOverdue",name="old"}', value: 1 }
          - { labels: '{alertname="HeadgateManagedCertificateEnds",name="old"}', value: 1 }
          - { labels: '{alertname="HeadgateCertificateStorageDown"}', value: 1 }

  - name: a signed zone pages when it is bogus or unavailable, and a rollover rings only after a day
    interval: 1m
    input_series:
      - { series: 'headgate_dnssec_bogus{job="headgate",zone="lost"}', values: 1x20 0x1480 }
      - { series: 'headgate_dnssec_state{job="headgate",zone="sealed",state="unavailable"}', values: 1x20 }
      - { series: 'headgate_dnssec_warnings{job="headgate",zone="rolling"}', values: 0x1500 }
      - { series: 'headgate_dnssec_action_needed{job="headgate",zone="rolling"}', values: 1x1500 }
      - { series: 'headgate_dnssec_checked_timestamp_seconds{job="headgate",zone="rolling"}', values: 0+60x1000 60000x500 }
    promql_expr_test:
      - expr: count by (alertname, zone) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="HeadgateZoneBogus",zone="lost"}', value: 1 }
          - { labels: '{alertname="HeadgateZoneKeysUnavailable",zone="sealed"}', value: 1 }
      - expr: count by (alertname, zone) (ALERTS{alertstate="firing"})
        eval_time: 1000m
      - expr: count by (alertname, zone) (ALERTS{alertstate="firing"})
        eval_time: 1490m
        exp_samples:
          - { labels: '{alertname="HeadgateZoneKeysNeedAttention",zone="rolling"}', value: 1 }
          - { labels: '{alertname="HeadgateZoneKeysNotManaged",zone="rolling"}', value: 1 }

  - name: a refused file rings until it is mended, long after it was refused
    interval: 1m
    input_series:
      - { series: 'headgate_config_refused{job="headgate",instance="a"}', values: 0x10 1x100 0x10 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples: [{ labels: '{alertname="HeadgateConfigurationRefused"}', value: 1 }]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 115m

  - name: of three members the one that lags rings
    interval: 1m
    input_series:
      - { series: 'headgate_store_applied_slot{job="headgate",instance="a"}', values: 50000x20 }
      - { series: 'headgate_store_applied_slot{job="headgate",instance="b"}', values: 49990x20 }
      - { series: 'headgate_store_applied_slot{job="headgate",instance="c"}', values: 20000x20 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="HeadgateMemberBehind",instance="c"}', value: 1 }]

  - name: a backup fires after two intervals or if there never was one, and one failed attempt does not
    interval: 1m
    input_series:
      - { series: 'headgate_backup_interval_seconds{instance="current"}', values: 600x60 }
      - { series: 'headgate_backup_verified_timestamp_seconds{instance="current"}', values: 0+60x60 }
      - { series: 'headgate_backup_failing{instance="current"}', values: 0x50 1x3 0x5 }
      - { series: 'headgate_backup_interval_seconds{instance="stuck"}', values: 600x60 }
      - { series: 'headgate_backup_verified_timestamp_seconds{instance="stuck"}', values: 0+60x15 900x44 }
      - { series: 'headgate_backup_failing{instance="stuck"}', values: 0x20 1x39 }
      - { series: 'headgate_backup_interval_seconds{instance="never"}', values: 600x60 }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: [{ labels: '{alertname="HeadgateBackupOld",instance="never"}', value: 1 }]
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 54m
        exp_samples:
          - { labels: '{alertname="HeadgateBackupOld",instance="never"}', value: 1 }
          - { labels: '{alertname="HeadgateBackupOld",instance="stuck"}', value: 1 }
          - { labels: '{alertname="HeadgateBackupFailing",instance="stuck"}', value: 1 }

  - name: paused autoscaling fires, and a manual override does not
    interval: 1m
    input_series:
      - { series: 'headgate_scaling_blocked{job="headgate",scaling="api",cause="paused"}', values: 1x30 }
      - { series: 'headgate_scaling_blocked{job="headgate",scaling="web",cause="paused"}', values: 0x30 }
      - { series: 'headgate_scaling_blocked{job="headgate",scaling="web",cause="override"}', values: 1x30 }
    promql_expr_test:
      - expr: count by (alertname, scaling) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="HeadgateScalingBlocked",scaling="api"}', value: 1 }]

  - name: an old backlog keeps firing when another node takes over its series
    interval: 1m
    input_series:
      - { series: 'headgate_topic_oldest_age_seconds{job="headgate",instance="a",topic="orders"}', values: 4000x9 stale }
      - { series: 'headgate_topic_oldest_age_seconds{job="headgate",instance="b",topic="orders"}', values: _x10 4600x9 }
      - { series: 'headgate_topic_oldest_age_seconds{job="headgate",instance="a",topic="audit"}', values: 2x20 }
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: [{ labels: '{alertname="HeadgateBacklogOld",topic="orders"}', value: 1 }]

  - name: a rollback fires for an hour, and a promotion does not
    interval: 1m
    input_series:
      - { series: 'headgate_rollout_state{job="bad",instance="a",state="rolled-back"}', values: 1x90 }
      - { series: 'headgate_rollout_ended_timestamp_seconds{job="bad",instance="a"}', values: 0x90 }
      - { series: 'headgate_rollout_state{job="good",instance="b",state="rolled-back"}', values: 0x90 }
      - { series: 'headgate_rollout_state{job="good",instance="b",state="promoted"}', values: 1x90 }
      - { series: 'headgate_rollout_ended_timestamp_seconds{job="good",instance="b"}', values: 0x90 }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="HeadgateRolloutRolledBack",job="bad"}', value: 1 }]
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: a stalled rollout and a node that keeps its candidate fire, and a long bake time does not
    interval: 1m
    input_series:
      - { series: 'headgate_rollout_stage_seconds{job="stalled"}', values: 0+60x30 }
      - { series: 'headgate_rollout_bake_seconds{job="stalled"}', values: 60x30 }
      - { series: 'headgate_config_store_up{job="stalled"}', values: 1x30 }
      - { series: 'headgate_rollout_stage_seconds{job="baking"}', values: 0+60x30 }
      - { series: 'headgate_rollout_bake_seconds{job="baking"}', values: 3600x30 }
      - { series: 'headgate_rollout_candidate{job="baking"}', values: 1x30 }
      - { series: 'headgate_config_store_up{job="baking"}', values: 1x30 }
      - { series: 'headgate_rollout_candidate{job="ended"}', values: 1x30 }
      - { series: 'headgate_rollout_ended_timestamp_seconds{job="ended"}', values: 0x30 }
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="HeadgateRolloutStalled",job="stalled"}', value: 1 }
          - { labels: '{alertname="HeadgateCandidateNotReverted",job="ended"}', value: 1 }
