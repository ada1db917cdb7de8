# Recorded by test/monitoring/record.mjs from real nodes; do not edit. Each test has the time from shortly before a failure until its alert.
# promtool replays them: `make monitoring`.
rule_files:
  - ../../deploy/monitoring/alerts.yaml
evaluation_interval: 15s
tests:
  - name: "ailing: GgenMarketBackupOld"
    interval: 15s
    input_series:
      - series: ggen_backup_timestamp_seconds{instance="node-1", job="ggen-market"}
        values: _x1 -1797801555+0x5 -1797801555+0x240
      - series: ggen_backup_timestamp_seconds{instance="node-2", job="ggen-market"}
        values: _x1 -1797801555+0x5 -1797801555+0x240
      - series: ggen_backup_timestamp_seconds{instance="node-3", job="ggen-market"}
        values: _x2 -1797801555+0x4 -1797801555+0x240
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketBackupOld", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketBackupOld", alertstate="firing"})
        eval_time: 3690s
        exp_samples:
          - labels: '{alertname="GgenMarketBackupOld"}'
            value: 1
  - name: "ailing: GgenMarketCertificateEnds"
    interval: 15s
    input_series:
      - series: ggen_tls_certificate_end_seconds{instance="node-1", job="ggen-market"}
        values: 31535666+0x3 864046+0x2 864046+0x20
      - series: ggen_tls_certificate_end_seconds{instance="node-2", job="ggen-market"}
        values: 31535666+0x4 864046+0x1 864046+0x20
      - series: ggen_tls_certificate_end_seconds{instance="node-3", job="ggen-market"}
        values: 31535666+0x3 864046+0x2 864046+0x20
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketCertificateEnds", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketCertificateEnds", alertstate="firing"})
        eval_time: 390s
        exp_samples:
          - labels: '{alertname="GgenMarketCertificateEnds"}'
            value: 1
  - name: "ailing: GgenMarketClockWrong"
    interval: 15s
    input_series:
      - series: ggen_clock_is_wrong{instance="node-1", job="ggen-market"}
        values: 0+0x6 0+0x8
      - series: ggen_clock_is_wrong{instance="node-2", job="ggen-market"}
        values: 0+0x3 1+0x2 1+0x8
      - series: ggen_clock_is_wrong{instance="node-3", job="ggen-market"}
        values: 0+0x6 0+0x8
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketClockWrong", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketClockWrong", alertstate="firing"})
        eval_time: 210s
        exp_samples:
          - labels: '{alertname="GgenMarketClockWrong"}'
            value: 1
  - name: "ailing: GgenMarketDiskFilling"
    interval: 15s
    input_series:
      - series: ggen_disk_free_bytes{instance="node-1", job="ggen-market"}
        values: 497524736+0x1 497537024+0x1 41943040 41914368 41836544 41836544+0x20
      - series: ggen_disk_free_bytes{instance="node-2", job="ggen-market"}
        values: 75597144064 75565428736 75520978944 75502047232 75473866752 75369910272 75238694912 75238694912+0x20
      - series: ggen_disk_free_bytes{instance="node-3", job="ggen-market"}
        values: 75601874944 75566092288 75532914688 75501785088 75509059584 75412578304 75246739456 75246739456+0x20
      - series: ggen_disk_size_bytes{instance="node-1", job="ggen-market"}
        values: 603979776+0x6 603979776+0x20
      - series: ggen_disk_size_bytes{instance="node-2", job="ggen-market"}
        values: 270553174016+0x6 270553174016+0x20
      - series: ggen_disk_size_bytes{instance="node-3", job="ggen-market"}
        values: 270553174016+0x6 270553174016+0x20
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketDiskFilling", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketDiskFilling", alertstate="firing"})
        eval_time: 390s
        exp_samples:
          - labels: '{alertname="GgenMarketDiskFilling"}'
            value: 1
  - name: "ailing: GgenMarketDiskSlow"
    interval: 15s
    input_series:
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="+Inf"}
        values: _x1 6+0x1 10+0x4 16 24 34 44 74 108 127 131 133 135+0x1 139+0x1 141 143 161 185
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.0001"}
        values: _x1 0+0x23
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.0003"}
        values: _x1 0+0x23
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.001"}
        values: _x1 0+0x11 1+0x11
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.002"}
        values: _x1 1+0x1 2+0x9 3+0x9 6 7
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.005"}
        values: _x1 1+0x1 2+0x6 3 5 8 16 18+0x8 22 23
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.01"}
        values: _x1 2+0x1 4+0x4 5 6 7 10 17 28 34 35+0x7 39 42
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.02"}
        values: _x1 3+0x1 5+0x4 7 9 11 15 29 48 57 58+0x6 59 65 71
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.05"}
        values: _x1 4+0x1 6+0x4 9 14 21 26 51 76 89 90+0x5 91 92 107 123
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.1"}
        values: _x1 5+0x1 7+0x4 13 20 28 37 67 100 117 118+0x5 119 121 138 160
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.2"}
        values: _x1 6+0x1 8+0x4 14 22 31 40 70 104 122 125+0x3 127+0x1 129 131 149 173
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.5"}
        values: _x1 6+0x1 9+0x4 15 23 33 43 73 107 126 129+0x3 133+0x1 135 137 155 179
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="1"}
        values: _x1 6+0x1 10+0x4 16 24 34 44 74 108 127 130 131+0x2 135+0x1 137 139 157 181
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="13"}
        values: _x1 6+0x1 10+0x4 16 24 34 44 74 108 127 131 133 135+0x1 139+0x1 141 143 161 185
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="2"}
        values: _x1 6+0x1 10+0x4 16 24 34 44 74 108 127 131 132 134+0x1 138+0x1 140 142 160 184
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="5"}
        values: _x1 6+0x1 10+0x4 16 24 34 44 74 108 127 131 133 135+0x1 139+0x1 141 143 161 185
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketDiskSlow", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketDiskSlow", alertstate="firing"})
        eval_time: 360s
        exp_samples:
          - labels: '{alertname="GgenMarketDiskSlow"}'
            value: 1
  - name: "ailing: GgenMarketEventLoopSlow"
    interval: 15s
    input_series:
      - series: nodejs_eventloop_lag_p99_seconds{instance="node-1", job="ggen-market"}
        values: _x1 5.460983807 1.858076671 2.879389695 6.912212991 3.143630847 1.552941055 1.552941055+0x20
      - series: nodejs_eventloop_lag_p99_seconds{instance="node-2", job="ggen-market"}
        values: _x1 5.259657215 5.465178111 7.226785791 4.869586943 2.747269119 1.886388223 1.886388223+0x20
      - series: nodejs_eventloop_lag_p99_seconds{instance="node-3", job="ggen-market"}
        values: _x2 1.233125375 2.264924159 2.506096639 3.036676095 2.443182079 2.443182079+0x20
      - series: ggen_raft_term{instance="node-1", job="ggen-market"}
        values: _x1 2+0x1 3+0x3 3+0x20
      - series: ggen_raft_term{instance="node-2", job="ggen-market"}
        values: _x1 2+0x5 2+0x20
      - series: ggen_raft_term{instance="node-3", job="ggen-market"}
        values: _x2 2 3+0x3 3+0x20
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketEventLoopSlow", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketEventLoopSlow", alertstate="firing"})
        eval_time: 390s
        exp_samples:
          - labels: '{alertname="GgenMarketEventLoopSlow"}'
            value: 1
  - name: "ailing: GgenMarketMemberBehind"
    interval: 15s
    input_series:
      - series: ggen_raft_peer_lag_entries{instance="node-1", job="ggen-market", peer="node-2"}
        values: 0+0x3 32 16 32 0+0x1 0+0x20
      - series: ggen_raft_peer_lag_entries{instance="node-1", job="ggen-market", peer="node-3"}
        values: 0+0x2 1 1050 2454 4177 6060 7523 7523+0x20
      - series: ggen_raft_peer_active{instance="node-1", job="ggen-market", peer="node-2"}
        values: 1+0x8 1+0x20
      - series: ggen_raft_peer_active{instance="node-1", job="ggen-market", peer="node-3"}
        values: 1+0x8 1+0x20
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketMemberBehind", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketMemberBehind", alertstate="firing"})
        eval_time: 420s
        exp_samples:
          - labels: '{alertname="GgenMarketMemberBehind"}'
            value: 1
  - name: "ailing: GgenMarketPackagesMissing"
    interval: 15s
    input_series:
      - series: ggen_blobs_missing{instance="node-1", job="ggen-market"}
        values: 0+0x6 0+0x60
      - series: ggen_blobs_missing{instance="node-2", job="ggen-market"}
        values: 0+0x6 0+0x60
      - series: ggen_blobs_missing{instance="node-3", job="ggen-market"}
        values: 0+0x3 7+0x2 7+0x60
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketPackagesMissing", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketPackagesMissing", alertstate="firing"})
        eval_time: 990s
        exp_samples:
          - labels: '{alertname="GgenMarketPackagesMissing"}'
            value: 1
  - name: "ailing: GgenMarketSearchBehind"
    interval: 15s
    input_series:
      - series: ggen_raft_applied_index{instance="node-1", job="ggen-market"}
        values: 6 10 15 20 35 52 62 64+0x7 73 85 96 106 117 122 137 151 151+0x4
      - series: ggen_raft_applied_index{instance="node-2", job="ggen-market"}
        values: 6 10 15 20 34 52 62 64+0x7 73 84 96 106 116 122 137 151 151+0x4
      - series: ggen_raft_applied_index{instance="node-3", job="ggen-market"}
        values: 6+0x5 7+0x2 20+0x2 61+0x2 64+0x7 64+0x4
      - series: ggen_search_applied_index{instance="node-1", job="ggen-market"}
        values: 5+0x1 12+0x1 25 38+0x10 73+0x6 73+0x4
      - series: ggen_search_applied_index{instance="node-2", job="ggen-market"}
        values: 5+0x1 12+0x1 25+0x5 64+0x4 67+0x1 85+0x5 85+0x4
      - series: ggen_search_applied_index{instance="node-3", job="ggen-market"}
        values: 5+0x22 5+0x4
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketSearchBehind", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketSearchBehind", alertstate="firing"})
        eval_time: 390s
        exp_samples:
          - labels: '{alertname="GgenMarketSearchBehind"}'
            value: 1
  - name: "ailing: GgenMarketStrayErrors"
    interval: 15s
    input_series:
      - series: ggen_errors_total{instance="node-1", job="ggen-market", reason="INTERNAL", what="process"}
        values: _x8 1+0x2
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketStrayErrors", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketStrayErrors", alertstate="firing"})
        eval_time: 150s
        exp_samples:
          - labels: '{alertname="GgenMarketStrayErrors"}'
            value: 1
  - name: "alone: GgenMarketCallsFail"
    interval: 15s
    input_series:
      - series: ggen_calls_failed_total{instance="node-1", job="ggen-market", method="GetPackage", reason="NO_LEADER"}
        values: _x7 2 4 6 7 9 10 12 14 16+0x1 18 20 22 24 26 28 30 32 34 36 37 39 40 42 43 45 47 49 51 53 55 57 59 61 63 64 66 67
      - series: ggen_calls_failed_total{instance="node-1", job="ggen-market", method="Publish", reason="NO_QUORUM"}
        values: _x7 1 2 3 4 5 6 7+0x1 8 9 10 11 12 13+0x1 14 15 16 17 18 19 20 21 22 23 24 25 26 27+0x1 28 29 30 31 32 33 34 35
      - series: ggen_calls_failed_total{instance="node-3", job="ggen-market", method="GetPackage", reason="PACKAGE_NOT_FOUND"}
        values: _x1 20 46 78 108 141 stale _x38
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="GetPackage"}
        values: _x7 2 4 6 7 9 10 12 14 16+0x1 18 20 22 24 26 28 30 32 34 36 37 39 40 42 43 45 47 49 51 53 55 57 59 61 63 64 66 67
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="Publish"}
        values: _x7 1 2 3 4 5 6 7+0x1 8 9 10 11 12 13+0x1 14 15 16 17 18 19 20 21 22 23 24 25 26 27+0x1 28 29 30 31 32 33 34 35
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="Search"}
        values: _x7 1 2 3 4 5 6+0x1 7 8 9 10+0x1 11 12 13 14 15 16 17 18 19+0x1 20 21 22 23+0x1 24 25 26 27 28 29 30 31 32 33 34
      - series: ggen_call_seconds_count{instance="node-3", job="ggen-market", method="Backup"}
        values: _x1 1+0x4 stale _x38
      - series: ggen_call_seconds_count{instance="node-3", job="ggen-market", method="Download"}
        values: _x1 20 46 78 108 141 stale _x38
      - series: ggen_call_seconds_count{instance="node-3", job="ggen-market", method="GetPackage"}
        values: _x1 40 92 156 217 282 stale _x38
      - series: ggen_call_seconds_count{instance="node-3", job="ggen-market", method="Publish"}
        values: _x1 20 46 78 109 141 stale _x38
      - series: ggen_call_seconds_count{instance="node-3", job="ggen-market", method="Search"}
        values: _x1 20 46 78 108 141 stale _x38
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketCallsFail", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketCallsFail", alertstate="firing"})
        eval_time: 660s
        exp_samples:
          - labels: '{alertname="GgenMarketCallsFail"}'
            value: 1
  - name: "failing: GgenMarketElections"
    interval: 15s
    input_series:
      - series: ggen_raft_term{instance="node-1", job="ggen-market"}
        values: 2+0x10 stale _x4 2+0x6 3+0x2 4 5+0x1 6+0x1 7+0x3
      - series: ggen_raft_term{instance="node-2", job="ggen-market"}
        values: _x1 2+0x21 stale 3+0x1 4+0x1 5+0x1 6 7+0x3
      - series: ggen_raft_term{instance="node-3", job="ggen-market"}
        values: _x1 2+0x22 3+0x1 4+0x1 5 6+0x2 7+0x2
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketElections", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketElections", alertstate="firing"})
        eval_time: 510s
        exp_samples:
          - labels: '{alertname="GgenMarketElections"}'
            value: 1
  - name: "failing: GgenMarketMemberSilent"
    interval: 15s
    input_series:
      - series: ggen_raft_peer_active{instance="node-2", job="ggen-market", peer="node-1"}
        values: 1+0x4 0+0x3 0+0x8
      - series: ggen_raft_peer_active{instance="node-2", job="ggen-market", peer="node-3"}
        values: 1+0x8 1+0x8
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketMemberSilent", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketMemberSilent", alertstate="firing"})
        eval_time: 240s
        exp_samples:
          - labels: '{alertname="GgenMarketMemberSilent"}'
            value: 1
  - name: "failing: GgenMarketNoQuorum"
    interval: 15s
    input_series:
      - series: ggen_raft_has_quorum{instance="node-1", job="ggen-market"}
        values: 1+0x4 stale _x3 _x4
      - series: ggen_raft_has_quorum{instance="node-2", job="ggen-market"}
        values: 1+0x4 0+0x3 0+0x4
      - series: ggen_raft_has_quorum{instance="node-3", job="ggen-market"}
        values: 1+0x4 stale _x3 _x4
      - series: up{instance="node-1", job="ggen-market"}
        values: 1+0x4 0+0x3 0+0x4
      - series: up{instance="node-2", job="ggen-market"}
        values: 1+0x8 1+0x4
      - series: up{instance="node-3", job="ggen-market"}
        values: 1+0x4 0+0x3 0+0x4
      - series: ggen_raft_term{instance="node-1", job="ggen-market"}
        values: 7+0x4 stale _x3 _x4
      - series: ggen_raft_term{instance="node-2", job="ggen-market"}
        values: 7+0x8 7+0x4
      - series: ggen_raft_term{instance="node-3", job="ggen-market"}
        values: 6 7+0x3 stale _x3 _x4
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketNoQuorum", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketNoQuorum", alertstate="firing"})
        eval_time: 180s
        exp_samples:
          - labels: '{alertname="GgenMarketNoQuorum"}'
            value: 1
  - name: "failing: GgenMarketNodeDown"
    interval: 15s
    input_series:
      - series: up{instance="node-1", job="ggen-market"}
        values: 1+0x4 0+0x3 0+0x8
      - series: up{instance="node-2", job="ggen-market"}
        values: 1+0x8 1+0x8
      - series: up{instance="node-3", job="ggen-market"}
        values: 1+0x8 1+0x8
      - series: ggen_raft_term{instance="node-1", job="ggen-market"}
        values: 2+0x4 stale _x3 _x8
      - series: ggen_raft_term{instance="node-2", job="ggen-market"}
        values: 2+0x8 2+0x8
      - series: ggen_raft_term{instance="node-3", job="ggen-market"}
        values: 2+0x8 2+0x8
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketNodeDown", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketNodeDown", alertstate="firing"})
        eval_time: 240s
        exp_samples:
          - labels: '{alertname="GgenMarketNodeDown"}'
            value: 1
  - name: "failing: GgenMarketNodeOut"
    interval: 15s
    input_series:
      - series: ggen_raft_has_quorum{instance="node-1", job="ggen-market"}
        values: 1+0x4 0+0x3 0+0x8
      - series: ggen_raft_has_quorum{instance="node-2", job="ggen-market"}
        values: 1+0x8 1+0x8
      - series: ggen_raft_has_quorum{instance="node-3", job="ggen-market"}
        values: 1+0x8 1+0x8
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketNodeOut", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketNodeOut", alertstate="firing"})
        eval_time: 240s
        exp_samples:
          - labels: '{alertname="GgenMarketNodeOut"}'
            value: 1
  - name: "failing: GgenMarketRestarts"
    interval: 15s
    input_series:
      - series: process_start_time_seconds{instance="node-1", job="ggen-market"}
        values: -32+0x4 61+0x5 stale _x4 224+0x1 249 272+0x1 295
      - series: process_start_time_seconds{instance="node-2", job="ggen-market"}
        values: _x1 -32+0x20
      - series: process_start_time_seconds{instance="node-3", job="ggen-market"}
        values: _x1 -32+0x20
      - series: ggen_raft_has_quorum{instance="node-1", job="ggen-market"}
        values: 1+0x5 0+0x4 stale _x4 1+0x5
      - series: ggen_raft_has_quorum{instance="node-2", job="ggen-market"}
        values: _x1 1+0x20
      - series: ggen_raft_has_quorum{instance="node-3", job="ggen-market"}
        values: _x1 1+0x20
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketRestarts", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketRestarts", alertstate="firing"})
        eval_time: 315s
        exp_samples:
          - labels: '{alertname="GgenMarketRestarts"}'
            value: 1
  - name: "failing: GgenMarketStateDiffers"
    interval: 15s
    input_series:
      - series: ggen_state_hash_differing{instance="node-1", job="ggen-market"}
        values: 0+0x4 2+0x3 2+0x4
      - series: ggen_state_hash_differing{instance="node-2", job="ggen-market"}
        values: 0+0x4 1+0x3 1+0x4
      - series: ggen_state_hash_differing{instance="node-3", job="ggen-market"}
        values: 0+0x4 1+0x3 1+0x4
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketStateDiffers", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketStateDiffers", alertstate="firing"})
        eval_time: 180s
        exp_samples:
          - labels: '{alertname="GgenMarketStateDiffers"}'
            value: 1
  - name: "healthy: no alert"
    interval: 15s
    input_series:
      - series: ggen_raft_has_quorum{instance="node-1", job="ggen-market"}
        values: _x1 1+0x31
      - series: ggen_raft_has_quorum{instance="node-2", job="ggen-market"}
        values: 1+0x32
      - series: ggen_raft_has_quorum{instance="node-3", job="ggen-market"}
        values: _x1 1+0x31
      - series: up{instance="node-1", job="ggen-market"}
        values: _x1 1+0x31
      - series: up{instance="node-2", job="ggen-market"}
        values: 1+0x32
      - series: up{instance="node-3", job="ggen-market"}
        values: _x1 1+0x31
      - series: ggen_raft_term{instance="node-1", job="ggen-market"}
        values: _x1 2+0x31
      - series: ggen_raft_term{instance="node-2", job="ggen-market"}
        values: 2+0x32
      - series: ggen_raft_term{instance="node-3", job="ggen-market"}
        values: _x1 2+0x31
      - series: ggen_calls_failed_total{instance="node-1", job="ggen-market", method="GetPackage", reason="PACKAGE_NOT_FOUND"}
        values: _x1 47 87 132 173 210 251 290 337 379 423 459 503 548 592 634 675 700 734 770 805 838 874 911 950 983 1013 1048 1069 1087 1109 1131 1166
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="Backup"}
        values: _x1 1+0x31
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="Download"}
        values: _x1 48 87 132 173 210 251 290 337 379 423 459 503 548 592 634 675 700 734 770 805 838 874 911 950 983 1013 1048 1069 1087 1109 1131 1166
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="GetPackage"}
        values: _x1 95 175 264 346 421 502 580 674 759 846 919 1006 1097 1184 1268 1350 1400 1468 1540 1610 1676 1748 1822 1900 1966 2026 2097 2139 2175 2219 2262 2332
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="Publish"}
        values: _x1 48 88 132 173 211 251 290 337 380 423 460 503 549 592 634 675 700 734 770 805 838 874 911 950 983 1013 1049 1070 1088 1110 1131 1166
      - series: ggen_call_seconds_count{instance="node-1", job="ggen-market", method="Search"}
        values: _x1 48 87 132 173 210 251 290 337 379 423 460 503 548 592 634 675 700 734 770 805 838 874 911 950 983 1013 1048 1069 1087 1109 1131 1166
      - series: ggen_state_hash_differing{instance="node-1", job="ggen-market"}
        values: _x1 0+0x31
      - series: ggen_state_hash_differing{instance="node-2", job="ggen-market"}
        values: 0+0x32
      - series: ggen_state_hash_differing{instance="node-3", job="ggen-market"}
        values: _x1 0+0x31
      - series: ggen_raft_peer_active{instance="node-3", job="ggen-market", peer="node-1"}
        values: _x1 1+0x31
      - series: ggen_raft_peer_active{instance="node-3", job="ggen-market", peer="node-2"}
        values: _x1 1+0x31
      - series: ggen_raft_peer_lag_entries{instance="node-3", job="ggen-market", peer="node-1"}
        values: _x1 0+0x24 1 0+0x5
      - series: ggen_raft_peer_lag_entries{instance="node-3", job="ggen-market", peer="node-2"}
        values: _x1 0+0x24 1 0+0x5
      - series: process_start_time_seconds{instance="node-1", job="ggen-market"}
        values: _x1 -22+0x31
      - series: process_start_time_seconds{instance="node-2", job="ggen-market"}
        values: -22+0x32
      - series: process_start_time_seconds{instance="node-3", job="ggen-market"}
        values: _x1 -22+0x31
      - series: ggen_clock_is_wrong{instance="node-1", job="ggen-market"}
        values: _x1 0+0x31
      - series: ggen_clock_is_wrong{instance="node-2", job="ggen-market"}
        values: 0+0x32
      - series: ggen_clock_is_wrong{instance="node-3", job="ggen-market"}
        values: _x1 0+0x31
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="+Inf"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1488 1560 1638 1714 1784 1861 1941 2025 2096 2160 2237 2282 2324 2374 2421 2495
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.0001"}
        values: _x1 0+0x31
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.0003"}
        values: _x1 0+0x31
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.001"}
        values: _x1 15 31 50 63 72 93 109 141 161 173 186 205 217 236 251 262 266 271 287 299 310 319 335 348 358 364 381 387 392 401 406 418
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.002"}
        values: _x1 38 80 129 172 203 250 280 338 390 427 456 507 550 597 640 674 693 717 746 773 804 834 869 909 937 958 990 1000 1011 1031 1042 1075
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.005"}
        values: _x1 76 142 222 285 343 410 466 550 622 693 749 828 910 981 1054 1117 1152 1204 1255 1305 1356 1409 1461 1525 1576 1616 1672 1698 1721 1755 1782 1838
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.01"}
        values: _x1 97 176 263 343 415 490 562 656 741 823 892 982 1072 1160 1244 1321 1367 1432 1500 1568 1627 1694 1761 1835 1898 1949 2017 2048 2080 2119 2150 2212
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.02"}
        values: _x1 102 183 276 359 437 516 594 693 782 871 947 1038 1134 1224 1309 1395 1445 1513 1587 1660 1726 1802 1879 1960 2027 2084 2157 2192 2228 2273 2313 2382
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.05"}
        values: _x1 105 189 283 369 450 534 616 715 806 896 975 1067 1163 1253 1343 1430 1482 1552 1629 1705 1775 1852 1930 2014 2083 2145 2222 2261 2301 2350 2395 2467
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.1"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 976 1068 1164 1254 1344 1432 1484 1555 1633 1709 1779 1856 1935 2019 2090 2154 2231 2273 2314 2364 2411 2484
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.2"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1487 1558 1636 1712 1782 1859 1939 2023 2094 2158 2235 2279 2321 2371 2418 2492
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="0.5"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1487 1558 1636 1712 1782 1859 1939 2023 2094 2158 2235 2280 2322 2372 2419 2493
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="1"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1488 1560 1638 1714 1784 1861 1941 2025 2096 2160 2237 2282 2324 2374 2421 2495
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="13"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1488 1560 1638 1714 1784 1861 1941 2025 2096 2160 2237 2282 2324 2374 2421 2495
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="2"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1488 1560 1638 1714 1784 1861 1941 2025 2096 2160 2237 2282 2324 2374 2421 2495
      - series: ggen_log_sync_seconds_bucket{instance="node-1", job="ggen-market", le="5"}
        values: _x1 105 189 283 370 451 535 617 716 807 897 977 1069 1165 1255 1345 1433 1488 1560 1638 1714 1784 1861 1941 2025 2096 2160 2237 2282 2324 2374 2421 2495
      - series: nodejs_eventloop_lag_p99_seconds{instance="node-1", job="ggen-market"}
        values: _x1 0.182845439 0.115015679 0.111738879 0.145883135 0.127991807 0.123273215 0.122683391 0.105644031 0.123731967 0.109445119 0.125304831 0.107085823 0.107216895 0.111738879 0.115736575 0.126091263 0.287047679 0.217710591 0.132579327 0.119209983 0.215744511 0.121569279 0.114098175 0.145489919 0.171966463 0.147718143 0.134086655 0.234618879 0.271581183 0.276037631 0.235667455 0.138674175
      - series: nodejs_eventloop_lag_p99_seconds{instance="node-2", job="ggen-market"}
        values: 0.233570303 0.105381887 0.110231551 0.104726527 0.125632511 0.108134399 0.200015871 0.108593151 0.113180671 0.109051903 0.112328703 0.123535359 0.103284735 0.108593151 0.107544575 0.105709567 0.128188415 0.283901951 0.130285567 0.121700351 0.144703487 0.125501439 0.107479039 0.119472127 0.128974847 0.158597119 0.138805247 0.189530111 0.221773823+0x1 0.213647359 0.223084543 0.169607167
      - series: nodejs_eventloop_lag_p99_seconds{instance="node-3", job="ggen-market"}
        values: _x1 0.179961855 0.109051903 0.104857599 0.115605503 0.112984063 0.119406591 0.156762111 0.104267775 0.110297087 0.105709567 0.123731967 0.108396543 0.104333311 0.110100479 0.115212287 0.109576191 0.360710143 0.179175423 0.122486783 0.119996415 0.133431295 0.108855295 0.121438207 0.113639423 0.158728191 0.155975679 0.133562367 0.262537215 0.291504127 0.227409919 0.257032191 0.132186111
      - series: ggen_raft_applied_index{instance="node-1", job="ggen-market"}
        values: _x1 54 97 144 188 229 271 313 363 409 455 495 541 590 635 680 724 752 789 828 866 901 940 980 1022 1058 1091 1130 1153 1174 1199 1223 1260
      - series: ggen_raft_applied_index{instance="node-2", job="ggen-market"}
        values: 26 69 113 161 201 246 283 332 376 425 472 510 558 606 653 695 738 764 803 841 878 915 955 995 1035 1070 1105 1138 1161+0x1 1208 1236 1272
      - series: ggen_raft_applied_index{instance="node-3", job="ggen-market"}
        values: _x1 53 95 143 187 227 271 312 362 407 454 494 540 587 634 679 723 751 788 827 866 900 939 980 1021 1058 1090 1129 1152 1173 1198 1221 1260
      - series: ggen_search_applied_index{instance="node-1", job="ggen-market"}
        values: _x1 54 96 144 188 228 271 313 363 408 455 495 541 589 635 680 724 752 789 828 866 901 940 980 1022 1058 1091 1130 1152 1173 1198 1223 1260
      - series: ggen_search_applied_index{instance="node-2", job="ggen-market"}
        values: 26 51 100 155 189 238 265 311 367 421 449 495 549 585 640 691 717 751 794 840 862 905 951 975 1022 1063 1104 1127 1155+0x1 1193 1232 1256
      - series: ggen_search_applied_index{instance="node-3", job="ggen-market"}
        values: _x1 51 74 128 182 211 263 308 338 388 444 491 515 571 626 677 702 746 780 825 847 887 933 979 1004 1045 1084 1106 1144 1167 1193 1209 1246
      - series: ggen_disk_free_bytes{instance="node-1", job="ggen-market"}
        values: _x1 71379861504 71262085120 71251095552 71468199936 71421444096 71259414528 71412875264 71234342912 71437045760 71435145216 71428685824 71250190336 71224659968 71386767360 71363112960 71351853056 71324540928 70803742720 70885888000 70541967360 70377889792 70249705472 70118924288 69926072320 69907861504 69976793088 69754892288 69699321856 69442486272 69342281728 69154947072 68919083008
      - series: ggen_disk_free_bytes{instance="node-2", job="ggen-market"}
        values: 71379787776 71399653376 71260241920 71469826048 71467560960 71260704768 71258607616 71257010176 71233556480 71341592576 71429042176 71432503296 71233519616 71425253376 71388864512 71362375680 71339888640 71180800000 70768910336 70805729280 70495973376 70311235584 70207733760 70056574976 69850923008 69772795904 69857865728 69941800960 69543518208+0x1 69226729472 69125582848 68912525312
      - series: ggen_disk_free_bytes{instance="node-3", job="ggen-market"}
        values: _x1 71379787776 71262023680 71251193856 71468298240 71430799360 71259504640 71421816832 71234408448 71437144064 71435259904 71431221248 71270440960 71224582144 71401140224 71363211264 71359811584 71330742272 70812426240 70886690816 70547488768 70381359104 70254391296 70125019136 69931405312 69924384768 69976768512 69757014016 69700653056 69451542528 69347229696 69156544512 68923011072
      - series: ggen_disk_size_bytes{instance="node-1", job="ggen-market"}
        values: _x1 270553174016+0x31
      - series: ggen_disk_size_bytes{instance="node-2", job="ggen-market"}
        values: 270553174016+0x32
      - series: ggen_disk_size_bytes{instance="node-3", job="ggen-market"}
        values: _x1 270553174016+0x31
      - series: ggen_blobs_missing{instance="node-1", job="ggen-market"}
        values: _x1 0+0x31
      - series: ggen_blobs_missing{instance="node-2", job="ggen-market"}
        values: 0+0x32
      - series: ggen_blobs_missing{instance="node-3", job="ggen-market"}
        values: _x1 0+0x31
      - series: ggen_backup_timestamp_seconds{instance="node-1", job="ggen-market"}
        values: _x1 -9+0x31
      - series: ggen_backup_timestamp_seconds{instance="node-2", job="ggen-market"}
        values: -1797806805+0x32
      - series: ggen_backup_timestamp_seconds{instance="node-3", job="ggen-market"}
        values: _x1 -1797806805+0x31
      - series: ggen_tls_certificate_end_seconds{instance="node-1", job="ggen-market"}
        values: _x1 31535977+0x31
      - series: ggen_tls_certificate_end_seconds{instance="node-2", job="ggen-market"}
        values: 31535977+0x32
      - series: ggen_tls_certificate_end_seconds{instance="node-3", job="ggen-market"}
        values: _x1 31535977+0x31
    promql_expr_test:
      - expr: count by (alertname) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 480s
        exp_samples: []
  - name: "unadvised: GgenMarketAdvisoriesOld"
    interval: 15s
    input_series:
      - series: ggen_advisories_age_seconds{ecosystem="npm", instance="node-1", job="ggen-market"}
        values: 5.486+0x1 35.486+0x1 345665.49+0x1 345695.507+0x1 345725.515 345725.515+0x240
      - series: ggen_advisories_age_seconds{ecosystem="npm", instance="node-2", job="ggen-market"}
        values: 5.41+0x1 35.41+0x1 345665.413+0x1 345695.416+0x1 345725.422 345725.422+0x240
      - series: ggen_advisories_age_seconds{ecosystem="npm", instance="node-3", job="ggen-market"}
        values: 5.471+0x1 35.471+0x1 345665.472+0x1 345695.473+0x1 345725.486 345725.486+0x240
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketAdvisoriesOld", alertstate="firing"})
        eval_time: 15s
        exp_samples: []
      - expr: group by (alertname) (ALERTS{alertname="GgenMarketAdvisoriesOld", alertstate="firing"})
        eval_time: 3720s
        exp_samples:
          - labels: '{alertname="GgenMarketAdvisoriesOld"}'
            value: 1
