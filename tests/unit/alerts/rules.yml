# SPDX-License-Identifier: GPL-2.0
# Tests of the alert rules, for promtool. a, b and c watch each other. Each test lists all
# alerts that fire after half an hour.
rule_files:
  - ../../../hbctl/examples/prometheus.yml

tests:
  - name: c crashed
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="b", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="a", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="down"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbNodeDown", peer="c"}', value: 1 }

  - name: in a ring, c is dead and d suspect for long, and a is cut off
    interval: 15s
    input_series:
      - { series: 'hb_symptoms{instance="b", problem="member-down", level="critical", subject="c"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="b", problem="member-down", level="critical", subject=""}', values: 1x120 }
      - { series: 'hb_symptoms{instance="b", problem="member-down", level="warning", subject="d"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="member-down", level="warning", subject="c"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="member-down", level="critical", subject="e"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="e", state="up"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbNodeDown", peer="c"}', value: 1 }
          - { labels: '{alertname="HbNodeSuspect", peer="d"}', value: 1 }

  - name: a lost its network
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="a", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="c", peer="a", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="c", peer="b", state="up"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbNodeDown", peer="a"}', value: 1 }
          - { labels: '{alertname="HbNodeIsolated", instance="a"}', value: 1 }

  - name: a lost its network in its maintenance
    interval: 15s
    input_series:
      - { series: 'hb_symptoms{instance="a", problem="maintenance", level="note"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="alone", level="note"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="floating", level="note", subject="web"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="unreachable", level="note", subject="web"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_problems{instance="a", cause="cut-off"}', values: 1x120 }
      - { series: 'hb_tx_dropped_total{instance="a"}', values: 0+1x120 }
      - { series: 'hb_peer_downs_total{instance="a", peer="b"}', values: 0+1x120 }
      - { series: 'hb_address_holders_total{instance="a", group="web"}', values: 0+1x120 }
      - { series: 'hb_address_held{instance="a", group="web"}', values: 0x120 }
      - { series: 'hb_address_held{instance="b", group="web"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="a", state="maintenance"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="d", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="c", peer="b", state="up"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbMaintenance", instance="a"}', value: 1 }

  - name: a lost its network in its maintenance, and b of their pair holds
    interval: 15s
    input_series:
      - { series: 'hb_symptoms{instance="a", problem="alone", level="note"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="maintenance", level="note"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="floating", level="critical", subject="web"}', values: 1x120 }
      - { series: 'hb_address_held{instance="a", group="web"}', values: 0x120 }
      - { series: 'hb_address_held{instance="b", group="web"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbMaintenance", instance="a"}', value: 1 }

  - name: two scrapes see the start of a, and b sees c restart again and again
    interval: 15s
    input_series:
      - { series: 'hb_symptoms{instance="a", problem="group", level="warning", subject="web"}', values: 1 1 stale }
      - { series: 'hb_health_status{instance="a"}', values: 1 1 0x118 }
      - { series: 'hb_symptoms{instance="b", problem="group", level="warning", subject="web"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        exp_samples:
          - { labels: '{alertname="HbUnhealthy", instance="b"}', value: 1 }

  - name: a is in maintenance, and the holder of their pair crashed
    interval: 15s
    input_series:
      - { series: 'hb_symptoms{instance="a", problem="maintenance", level="note"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="alone", level="note"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="floating", level="critical", subject="web"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_address_held{instance="a", group="web"}', values: 0x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbMaintenance", instance="a"}', value: 1 }
          - { labels: '{alertname="HbNoHolder"}', value: 1 }

  - name: a is in maintenance and lost one of two networks, and c crashed
    interval: 15s
    input_series:
      - { series: 'hb_symptoms{instance="a", problem="maintenance", level="note"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="b", state="up"}', values: 1x120 }
      - { series: 'hb_path_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="b", problem="maintenance", level="note", subject="a"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="a", state="up"}', values: 1x120 }
      - { series: 'hb_path_state{instance="b", peer="a", state="down"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbMaintenance", instance="a"}', value: 1 }
          - { labels: '{alertname="HbMaintenance"}', value: 1 }
          - { labels: '{alertname="HbNodeDown", peer="c"}', value: 1 }

  - name: a and b do not hear each other
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="a", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="c", peer="a", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="c", peer="b", state="up"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbConnectionDown", instance="a", peer="b"}', value: 1 }
          - { labels: '{alertname="HbConnectionDown", instance="b", peer="a"}', value: 1 }

  - name: b left, c is in maintenance, and their paths are silent
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="b", state="left"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="maintenance"}', values: 1x120 }
      - { series: 'hb_path_state{instance="a", peer="b", state="left"}', values: 1x120 }
      - { series: 'hb_path_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_peer_downs_total{instance="a", peer="b"}', values: 1x60 2x60 }
      - { series: 'hb_stalls_total{instance="a"}', values: 3x60 4x60 }
      - { series: 'hb_peer_state{instance="a", peer="d", state="up"}', values: 1x120 }
      - { series: 'hb_symptoms{instance="a", problem="peer-away", level="note", subject="b"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})

  - name: everything else
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="b", state="up"}', values: 1x120 }
      - { series: 'hb_path_state{instance="a", peer="b", state="up"}', values: 1x120 }
      - { series: 'hb_path_state{instance="a", peer="b", path="1", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="init"}', values: 1x120 }
      - { series: 'hb_peer_downs_total{instance="a", peer="b"}', values: 1x60 2 3 4x60 }
      - { series: 'hb_service_state{instance="a", peer="b", service="pg", state="exited"}', values: 1x120 }
      - { series: 'hb_service_state{instance="a", peer="c", service="pg", state="stopped"}', values: 1x120 }
      - { series: 'hb_stalls_total{instance="a"}', values: 0+1x120 }
      - { series: 'hb_symptoms{instance="a", problem="of-tomorrow", level="warning"}', values: 1x120 }
      - { series: 'hb_health_status{instance="b", job="node"}', values: 0x9 stale }
      - { series: 'hb_health_status{instance="c", job="node"}', values: 0x9 stale }
      - { series: 'up{instance="b", job="node"}', values: 1x120 }
      - { series: 'up{instance="c", job="node"}', values: 1x9 0x110 }
      - { series: 'hb_health_status{instance="d", job="node"}', values: 0x9 stale }
      - { series: 'hb_symptoms{instance="d", problem="maintenance", level="note"}', values: 1x9 stale }
      - { series: 'up{instance="d", job="node"}', values: 1x9 0x110 }
      - { series: 'hb_problems{instance="a", cause="cut-off"}', values: 1x120 }
      - { series: 'hb_problems{instance="b", cause="refused"}', values: 1x120 }
      - { series: 'hb_tx_refused_total{instance="a"}', values: 0+1x120 }
      - { series: 'hb_tx_dropped_total{instance="b"}', values: 0+1x120 }
      - { series: 'hb_tx_refused_total{instance="c"}', values: 0x60 22x60 }
      - { series: 'hb_fence_overruns_total{instance="a"}', values: 0x60 1x60 }
      - { series: 'hb_fence_overruns_total{instance="b"}', values: 1x120 }
      - { series: 'hb_group_changing{instance="a", group="db"}', values: 1x120 }
      - { series: 'hb_group_changing{instance="a", group="web"}', values: _x110 1x10 }
      - { series: 'hb_address_holders_total{instance="a", group="web"}', values: 0+1x120 }
      - { series: 'hb_address_holders_total{instance="a", group="calm"}', values: 1x110 2x10 }
      - { series: 'hb_group_members{instance="a", group="db"}', values: 3x120 }
      - { series: 'hb_group_present{instance="a", group="db"}', values: 2x120 }
      - { series: 'hb_group_state{instance="a", group="db", state="quorum"}', values: 1x120 }
      - { series: 'hb_lease_state{instance="b", group="db", state="expired"}', values: 1x120 }
      - { series: 'hb_lease_state{instance="a", group="db", state="valid"}', values: 1x9 stale }
      - { series: 'node_textfile_mtime_seconds{instance="a", file="/x/hb.prom"}', values: 0x120 }
      - { series: 'node_textfile_mtime_seconds{instance="b", file="/x/hb.prom"}', values: 0+15x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbPathDown", instance="a", peer="b"}', value: 1 }
          - { labels: '{alertname="HbNodeMissing", peer="c"}', value: 1 }
          - { labels: '{alertname="HbNodeFlaps", peer="b"}', value: 1 }
          - { labels: '{alertname="HbServiceDown", peer="b"}', value: 1 }
          - { labels: '{alertname="HbNetworkProblem", instance="a"}', value: 1 }
          - { labels: '{alertname="HbLosesOwnPackets", instance="a"}', value: 1 }
          - { labels: '{alertname="HbLosesOwnPackets", instance="b"}', value: 1 }
          - { labels: '{alertname="HbStalls", instance="a"}', value: 1 }
          - { labels: '{alertname="HbMetricsOld", instance="a"}', value: 1 }
          - { labels: '{alertname="HbAddressFlaps"}', value: 1 }
          - { labels: '{alertname="HbGroupIncomplete"}', value: 1 }
          - { labels: '{alertname="HbCannotLead", instance="b"}', value: 1 }
          - { labels: '{alertname="HbFenceOverrun", instance="a"}', value: 1 }
          - { labels: '{alertname="HbGroupChanging"}', value: 1 }
          - { labels: '{alertname="HbNoLease"}', value: 1 }
          - { labels: '{alertname="HbUnhealthy", instance="a"}', value: 1 }
          - { labels: '{alertname="HbMetricsGone", instance="b"}', value: 1 }
          - { labels: '{alertname="HbExporterDown", instance="c"}', value: 1 }

  - name: Prometheus gets nothing from hb
    interval: 15s
    input_series:
      - { series: 'up{instance="a", job="node"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbNoMetrics"}', value: 1 }

  - name: c is dead, the clock of a is late, and b has a file from the future
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="b", state="up"}', values: 1x120 }
      - { series: 'node_time_seconds{instance="a"}', values: -300+15x120 }
      - { series: 'node_time_seconds{instance="b"}', values: 0+15x120 }
      - { series: 'node_textfile_mtime_seconds{instance="a", file="hb.prom"}', values: -310+15x120 }
      - { series: 'node_textfile_mtime_seconds{instance="b", file="hb.prom"}', values: 3600x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, peer) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbNodeDown", peer="c"}', value: 1 }
          - { labels: '{alertname="HbMetricsOld", instance="b"}', value: 1 }

  # The tests below look only at HbNodeDown.
  - name: c is dead, and the last scrape was a minute ago
    interval: 2m
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x15 }
      - { series: 'node_time_seconds{instance="a"}', values: 0+120x15 }
      - { series: 'node_textfile_mtime_seconds{instance="a", file="hb.prom"}', values: -10+120x15 }
    promql_expr_test:
      - eval_time: 29m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})
        exp_samples:
          - { labels: '{peer="c"}', value: 1 }

  - name: c is dead, and a has rebooted since
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="init"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="down"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})
        exp_samples:
          - { labels: '{peer="c"}', value: 1 }

  - name: c is dead, and hb is stopped on a
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="admin-down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="down"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})
        exp_samples:
          - { labels: '{peer="c"}', value: 1 }

  - name: c is dead, and an old file of a says that it is up
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="down"}', values: 1x120 }
      - { series: 'node_textfile_mtime_seconds{instance="a", file="/x/hb.prom"}', values: 0x120 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})
        exp_samples:
          - { labels: '{peer="c"}', value: 1 }

  - name: c lives, and only an old file says that it is down
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'node_textfile_mtime_seconds{instance="a", file="hb.prom"}', values: 0x120 }
    promql_expr_test:
      - eval_time: 2m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})

  - name: c is dead while all watchers reboot, and returns after 90 minutes
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x19 stale }
      - { series: 'hb_peer_state{instance="a", peer="c", state="init"}', values: _x60 1x299 stale }
      - { series: 'hb_peer_state{instance="a", peer="c", state="up"}', values: _x360 1x20 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="down"}', values: 1x19 stale }
      - { series: 'hb_peer_state{instance="b", peer="c", state="init"}', values: _x60 1x299 stale }
      - { series: 'hb_peer_state{instance="b", peer="c", state="up"}', values: _x360 1x20 }
    promql_expr_test:
      - eval_time: 85m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})
        exp_samples:
          - { labels: '{peer="c"}', value: 1 }
      - eval_time: 92m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})

  - name: c has never answered
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="c", state="init"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="b", peer="c", state="init"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (peer) (ALERTS{alertname="HbNodeDown", alertstate="firing"})

  - name: a hears its routers, but no node
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="b", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="c", state="down"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="r", state="up"}', values: 1x120 }
      - { series: 'hb_peer_state{instance="a", peer="s", state="up"}', values: 1x120 }
      - { series: 'hb_peer_info{instance="a", peer="r", protocol="bfd"}', values: 1x120 }
      - { series: 'hb_peer_info{instance="a", peer="s", protocol="bfd"}', values: 1x120 }
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", peer=""})
        exp_samples:
          - { labels: '{alertname="HbNodeIsolated", instance="a"}', value: 1 }

  - name: a has withdrawn its only session
    interval: 15s
    input_series:
      - { series: 'hb_peer_state{instance="a", peer="r", state="withdrawn"}', values: 1x120 }
      - series: 'hb_symptoms{instance="a", problem="peer-away", level="warning", subject="r"}'
        values: 1x120
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance, subject) (ALERTS{alertstate="firing"})
        exp_samples:
          - { labels: '{alertname="HbSessionWithdrawn", instance="a", subject="r"}', value: 1 }
