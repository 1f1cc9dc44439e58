# SPDX-License-Identifier: GPL-2.0
# What a group with MovePods needs besides traffic.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: hb-move-pods}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [delete]}
  - {apiGroups: [""], resources: [nodes/status], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: hb-move-pods}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: hb-move-pods}
subjects:
  - {kind: ServiceAccount, name: hb, namespace: kube-system}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "hb:nodes"}
