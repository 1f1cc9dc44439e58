# SPDX-License-Identifier: GPL-2.0

# With false, the chart installs nothing. A parent chart can name this as its condition.
# An upgrade to false keeps the key, and removes hb as `helm uninstall --no-hooks` does.
enabled: true

# Where you have pushed the result of `make image`, as in REGISTRY/hb:1
image: ""
imagePullPolicy: IfNotPresent
# Names of Secrets
imagePullSecrets: []

# A node is dead after `multiplier` intervals of silence. hb.conf(5) explains these settings.
# A time is a whole number with a unit, as in 1500ms.
interval: 100ms
multiplier: 10
# A node that was dead must be heard for this long before its next death counts, as in 10s.
# Each relapse doubles this time, up to 64-fold.
holdUp: 0s
actionLimit: 3
# Also take a node out of its Services when its machine begins to shut down or to reboot.
actOnLeave: false
# hb marks no pod that has one of these labels, each KEY or KEY=VALUE. A list replaces the default:
# [hb/ignore, cnpg.io/podRole=instance, app.kubernetes.io/name=mariadb, replicationRole=primary]
ignorePods: []
# Only log what hb would write.
dryRun: false

# The labels of the Nodes that run hb. With two kinds of processors, name that of the image in
# kubernetes.io/arch, as with --set 'nodeSelector.kubernetes\.io/arch=amd64'.
nodeSelector: {}
# As in a pod. Whatever these two say, hb tolerates its own taint hb/down, and stays off Nodes with
# the label hb/ignore or hb/packages.
tolerations: [{operator: Exists}]
affinity: {}
# With this class, hb can preempt a pod on a full node. "" means no class.
priorityClassName: system-node-critical
podAnnotations: {}
podLabels: {}

# One or two Secrets, whose entry `key` is a file of `hbctl key generate`. hb sends with the first,
# and accepts both. Without any, the chart makes the Secret RELEASE-key, and keeps it in upgrades.
# `helm template` and Argo CD cannot read that Secret, so they need one of your own here.
# Never edit a Secret that is in use. Upgrade to {OLD,NEW}, {NEW,OLD} and {NEW}, and let each
# rollout end before the next. Undo these steps in the same way, one by one.
keySecrets: []

# Confine the account to hb's own writes, and refuse a rollback that skips a step of the keys. The
# policies also refuse hb's writes if a mutating webhook adds a change of its own, and the pods are
# then not ready.
admissionPolicies: true

# The API server, if the nodes do not reach the Service `kubernetes`. hb finds the others by itself.
apiServer:
  host: ""
  port: 6443

# Each pod serves /metrics at the address of its node.
metrics:
  enabled: true
  port: 9694

# How many pods an upgrade replaces at once. The heartbeats go on meanwhile. The pods of dead nodes
# and those without a module count too, so a small number can stop the upgrade.
maxUnavailable: 50%

# Of the container with the daemons. A limit for the CPU would delay the marks.
resources:
  requests: {cpu: 10m, memory: 64Mi}
# Of the init container, which may have to compile the module
initResources: {}
