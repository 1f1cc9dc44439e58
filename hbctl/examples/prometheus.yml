# SPDX-License-Identifier: GPL-2.0
# Alert rules for hb. Copy this file to the rule_files of Prometheus. If it scrapes several
# clusters, give the targets of each a label `cluster`. The rules then keep nodes and groups with
# equal names apart. For groups, a job of their own does that too.
groups:
  - name: hb
    rules:
      # The exporter serves an old file for ever, so what such a node says is not a vote. The node's
      # own clock gives the age, which then depends neither on its error nor on the scrape interval.
      - record: instance:hb:stale
        expr: >-
          abs(
            node_textfile_mtime_seconds{file=~"(.*/)?hb.prom"} - ignoring (file) group_left node_time_seconds
            or node_textfile_mtime_seconds{file=~"(.*/)?hb.prom"} - time()
          ) > 60

      # Work on the network of a node in maintenance explains what that node does not hear.
      - record: instance:hb:maintenance
        expr: count by (instance) (hb_symptoms{problem="maintenance", subject=""})

      # Only a watcher that says up or down has a vote. One in maintenance that misses most of its
      # peers is probably cut off itself.
      - record: peer:hb:vote
        expr: >-
          hb_peer_state{state=~"up|down"}
          unless on (instance) instance:hb:stale
          unless on (instance) (
            instance:hb:maintenance and on (instance)
            count by (instance) (hb_peer_state{state="down"})
            / count by (instance) (hb_peer_state) > 0.5
          )

      # A member of a ring that has been dead for a minute is nobody's peer. A node that is cut off
      # misses living members, so any watcher that hears the member overrules it.
      - record: peer:hb:member_down
        expr: >-
          count by (cluster, peer, level) (label_replace(
            hb_symptoms{problem="member-down", level!="note", subject!=""}
            unless on (instance) instance:hb:stale, "peer", "$1", "subject", "(.*)"
          ))
          unless on (cluster, peer) peer:hb:vote{state="up"}

      # A watcher that has rebooted since the death says init. The second part keeps the alert when
      # all watchers have rebooted.
      - alert: HbNodeDown
        expr: >
          count by (cluster, peer) (peer:hb:vote{state="down"})
          / count by (cluster, peer) (peer:hb:vote) > 0.5
          or count by (cluster, peer) (hb_peer_state{state="init"})
          and on (cluster, peer) last_over_time(ALERTS{alertname="HbNodeDown"}[1h])
          unless on (cluster, peer) (
            hb_peer_state{state=~"up|left|maintenance"} unless on (instance) instance:hb:stale
          )
          or sum by (cluster, peer) (peer:hb:member_down{level="critical"})
        labels:
          severity: critical
        annotations:
          summary: Node {{ $labels.peer }} is down
          description: Most nodes that watch {{ $labels.peer }} do not hear it.

      - alert: HbNodeSuspect
        expr: >-
          sum by (cluster, peer) (peer:hb:member_down{level="warning"})
          unless on (cluster, peer) ALERTS{alertname="HbNodeDown"}
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.peer }} is probably down
          description: The engine of the ring misses it, but no quorum has confirmed its death.

      # A router that is up does not show that this node reaches the others.
      - record: peer:hb:node_state
        expr: hb_peer_state unless on (instance, peer) hb_peer_info{protocol="bfd"}

      - alert: HbNodeIsolated
        expr: >
          count by (instance) (peer:hb:node_state{state="down"})
          / count by (instance) (peer:hb:node_state) > 0.5
          and count by (instance) (peer:hb:node_state) > 1
          unless on (instance) instance:hb:stale
          unless on (instance) instance:hb:maintenance
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} does not hear most other nodes'
          description: Probably this node or its network failed, and not the others.

      - alert: HbConnectionDown
        expr: >
          hb_peer_state{state="down"}
          unless on (cluster, peer) ALERTS{alertname="HbNodeDown"}
          unless on (instance) ALERTS{alertname="HbNodeIsolated"}
          unless on (instance) instance:hb:stale
          unless on (instance) instance:hb:maintenance
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} does not hear {{ $labels.peer }}'
          description: Other nodes hear it, so look at the network between these two.

      - alert: HbStopped
        expr: >-
          hb_symptoms{problem=~"stopped|unconfigured|no-peers|no-module", level!="note"}
          unless on (instance) instance:hb:maintenance
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'hb protects nothing on {{ $labels.instance }}: {{ $labels.problem }}'
          description: Run hbctl on this node, and see journalctl -u hb.

      - alert: HbAlone
        expr: >-
          count by (instance) (hb_peer_state{state!="withdrawn"})
          unless on (instance) hb_peer_state{state="up"}
          unless on (instance) hb_symptoms{problem="stopped"}
          unless on (instance) hb_symptoms{problem="alone", level="note"}
          unless on (instance) ALERTS{alertname="HbNodeIsolated"}
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has no peer that is up'
          description: Nobody would report its death. Run hbctl on this node.

      - alert: HbSessionWithdrawn
        expr: >-
          hb_symptoms{problem="peer-away", level="warning"} and on (instance, subject)
          label_replace(hb_peer_state{state="withdrawn"}, "subject", "$1", "peer", "(.*)")
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} gets no traffic from {{ $labels.subject }}'
          description: It keeps its BFD session with this router down. Run hbctl there to see why.

      - alert: HbNodeAway
        expr: >-
          count by (cluster, subject) (
            hb_symptoms{problem="peer-away", level="warning"}
            unless on (instance, subject) ALERTS{alertname="HbSessionWithdrawn"}
          )
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Nobody would report the death of {{ $labels.subject }}
          description: It has left or is disabled, and is in no maintenance. Run hbctl there.

      - alert: HbMaintenance
        expr: >-
          instance:hb:maintenance
          or count by (cluster, subject) (hb_symptoms{problem="maintenance", subject!=""})
        labels:
          severity: info
        annotations:
          summary: '{{ or $labels.subject $labels.instance }} is in maintenance'
          description: Its death raises no alarm until the maintenance ends.

      - alert: HbEndlessMaintenance
        expr: >-
          count by (instance) (hb_symptoms{problem="endless-maintenance", subject=""})
          or count by (cluster, subject) (hb_symptoms{problem="endless-maintenance", subject!=""})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The maintenance of {{ or $labels.subject $labels.instance }} has no end'
          description: Its death raises no alarm. hbctl says how to end the maintenance.

      - alert: HbFileDiffers
        expr: count by (instance, problem) (hb_symptoms{problem=~"file-.*"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The cluster file of {{ $labels.instance }} is not what runs: {{ $labels.problem }}'
          description: Run hbctl on this node, and then hbctl apply.

      - alert: HbActionFails
        expr: hb_symptoms{problem="action"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'The action {{ $labels.subject }} does not work on {{ $labels.instance }}'
          description: Run hbctl on this node to see the reason.

      - alert: HbDaemonDown
        expr: hb_symptoms{problem="daemon"}
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.subject }} does not work on {{ $labels.instance }}'
          description: Run hbctl on this node to see what is lost.

      - alert: HbWorkersUntold
        expr: hb_symptoms{problem="workers"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The scheduler does not hear of the workers of {{ $labels.instance }}'
          description: hbctl workers has crashed or hangs, or its handler fails. Run hbctl on this node.

      - alert: HbDryRun
        expr: hb_symptoms{problem="dry-run"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.subject }} has DryRun=yes on {{ $labels.instance }}'
          description: It only reports what it would do.

      - alert: HbNotAfterBoot
        expr: hb_symptoms{problem=~"not-enabled|next-kernel"}
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'hb will not work after the next boot of {{ $labels.instance }}'
          description: Run hbctl on this node to see the remedy.

      # All that no other rule covers, so that a new kind of problem is never silent
      - alert: HbUnhealthy
        expr: >-
          hb_symptoms{level!="note", problem!~"stopped|unconfigured|no-(peers|module)|alone|peer-.*",
            problem!~"endless-maintenance|file-.*|action|daemon|dry-run|not-enabled|next-kernel",
            problem!~"overrun|network|floating|no-failover|conflict|unreachable|member-down|workers"}
          unless hb_symptoms{problem="service", level="critical"}
          unless hb_symptoms{problem="group", subject=~"@.*"}
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has the problem {{ $labels.problem }} {{ $labels.subject }}'
          description: Run hbctl on this node to see the remedy.

      - alert: HbPathDown
        expr: >
          hb_path_state{state!="up"} and on (instance, peer) hb_peer_state{state="up"}
          unless on (instance) instance:hb:maintenance
          unless on (instance, peer)
          label_replace(hb_symptoms{problem="maintenance"}, "peer", "$1", "subject", "(.*)")
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} does not hear {{ $labels.peer }} at {{ $labels.address }}'
          description: Another path still works. Run hbctl on this node to see the reason.

      - alert: HbNetworkProblem
        expr: >-
          hb_problems{cause=~"cut-off|other-address|shared|renamed"}
          unless on (instance) instance:hb:maintenance
          or hb_problems{cause="twin"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} reports the problem {{ $labels.cause }}'
          description: Run hbctl on this node to see whom it concerns, and what to do.

      - alert: HbLosesOwnPackets
        expr: >-
          (increase(hb_tx_refused_total[10m]) > 0 or increase(hb_tx_dropped_total[10m]) > 0)
          unless on (instance) instance:hb:maintenance
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} loses its own heartbeats again and again'
          description: Its firewall refuses them, or a device drops them. Run hbctl doctor.

      - alert: HbNodeMissing
        expr: count by (cluster, peer) (hb_peer_state{state="init"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.peer }} has not answered yet
          description: '{{ $value }} nodes wait for it. Run hbctl on one of them to see the reason.'

      - alert: HbNodeFlaps
        expr: >-
          max by (cluster, peer) (
            increase(hb_peer_downs_total[1h])
            unless on (instance) last_over_time(instance:hb:maintenance[1h])
          ) > 2
        labels:
          severity: warning
        annotations:
          summary: Node {{ $labels.peer }} fails again and again
          description: See hbctl events on a node that watches it.

      - alert: HbServiceDown
        expr: count by (cluster, peer, service) (hb_service_state{state=~"frozen|exited|failed"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Service {{ $labels.service }} on {{ $labels.peer }} does not work
          description: Run hbctl service on any node to see the reason.

      - alert: HbGroupIncomplete
        expr: >-
          max by (job, cluster, group) (
            hb_group_members - hb_group_present
            unless on (instance) hb_symptoms{problem="maintenance"}
          ) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.group }} misses members
          description: Another failure can fence the leader. Run hbctl group on a member.

      # Only with AllowSplitBrain=yes does a node hold addresses without a quorum.
      - alert: HbCannotLead
        expr: >-
          hb_group_state{state!="quorum"}
          unless on (instance) instance:hb:maintenance
          unless on (instance, group) hb_address_held == 1
          or hb_lease_state{state="expired"}
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot lead group {{ $labels.group }}: {{ $labels.state }}'
          description: Run hbctl group and hbctl events on this node.

      - alert: HbFenceOverrun
        expr: increase(hb_fence_overruns_total[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: A fence on {{ $labels.instance }} took longer than its FenceTime
          description: Two leaders may have worked at once. Run hbctl doctor, and check the data.

      - alert: HbGroupChanging
        expr: max by (job, cluster, group) (hb_group_changing)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The members of group {{ $labels.group }} still have different settings
          description: There is no fast failover. hbctl on a member says who lacks the file.

      # The exporter of the holder may be missing, and a node that is cut off knows no holder. In its
      # maintenance, the symptom of that node can be a note.
      - alert: HbNoHolder
        expr: >-
          max by (job, cluster, group) (
            hb_address_held unless on (instance) instance:hb:stale
          ) == 0
          and on (job, cluster, group) label_replace(
            hb_symptoms{problem="floating", level!="warning"}, "group", "$1", "subject", "(.*)"
          )
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: No node holds the virtual IPs of group {{ $labels.group }}
          description: Run hbctl group on a member to see why each one is not a candidate.

      - alert: HbAddressConflict
        expr: hb_symptoms{problem="conflict"}
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Another machine answers for a virtual IP of group {{ $labels.subject }}
          description: hbctl on {{ $labels.instance }} names its MAC address.

      - alert: HbAddressUnreachable
        expr: count by (job, cluster, subject) (hb_symptoms{problem="unreachable", level!="note"})
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: Clients may not reach the virtual IPs of group {{ $labels.subject }}
          description: The holder hears no member in their network. Run hbctl on a member.

      # One of a pair that is cut off in its maintenance knows no holder. HbNoHolder asks both.
      - alert: HbAddressProblem
        expr: >-
          count by (job, cluster, subject) (
            hb_symptoms{problem="floating", level="warning"}
            or hb_symptoms{problem="floating", level="critical"}
            unless on (instance) instance:hb:maintenance
          )
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A member cannot take over the virtual IPs of group {{ $labels.subject }}
          description: Run hbctl on a member.

      - alert: HbNoFailover
        expr: count by (job, cluster, subject) (hb_symptoms{problem="no-failover", level!="note"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Group {{ $labels.subject }} would not survive the next death
          description: Run hbctl on a member to see the reason.

      - alert: HbAddressFlaps
        expr: >-
          max by (job, cluster, group) (
            increase(hb_address_holders_total[10m])
            unless on (instance) last_over_time(instance:hb:maintenance[10m])
          ) > 4
        labels:
          severity: warning
        annotations:
          summary: The virtual IPs of group {{ $labels.group }} move again and again
          description: hbctl events says why each holder has lost them.

      - alert: HbNoLease
        expr: >-
          count by (job, cluster, group) (last_over_time(hb_lease_state{state="valid"}[1d]))
          unless count by (job, cluster, group) (hb_lease_state{state="valid"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: No member of group {{ $labels.group }} holds a lease any more
          description: There is no fast failover. See journalctl -u 'hb-etcd@*' on the leader.

      - alert: HbStalls
        expr: increase(hb_stalls_total[10m]) > 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} pauses again and again'
          description: After each pause, failures of other nodes are detected later. Run hbctl doctor.

      - alert: HbMetricsOld
        expr: instance:hb:stale
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has no new metrics of hb'
          description: See systemctl status hb-metrics.timer hb-metrics.

      - alert: HbMetricsGone
        expr: >-
          last_over_time(hb_health_status[1d])
          unless hb_health_status
          and on (job, instance) up == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The exporter of {{ $labels.instance }} has lost the metrics of hb'
          description: See systemctl status hb-metrics, and node_textfile_scrape_error.

      - alert: HbExporterDown
        expr: >-
          last_over_time(hb_health_status[1d])
          and on (job, instance) up == 0
          unless on (instance) last_over_time(hb_symptoms{problem="maintenance", subject=""}[1d])
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Prometheus does not reach the exporter of {{ $labels.instance }}'
          description: If the node is alive, no rule sees its actions and daemons.

      - alert: HbNoMetrics
        expr: absent(hb_health_status) and absent(hb_peer_state)
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Prometheus has no metrics of hb, so no other rule can fire
          description: See hb-metrics.timer, the folder of the exporter, the targets and their relabeling.
