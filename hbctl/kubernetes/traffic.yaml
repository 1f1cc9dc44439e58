# SPDX-License-Identifier: GPL-2.0
# The account of hb, and all that it needs to take a dead node out of its Services.
# hb-kube(8) says what each rule is for, and what power it gives.
apiVersion: v1
kind: ServiceAccount
metadata: {name: hb, namespace: kube-system}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: hb
  namespace: kube-system
  annotations: {kubernetes.io/service-account.name: hb}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: hb}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get, list, watch, patch]}
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [""], resources: [pods/status], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: hb}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: hb}
subjects:
  - {kind: ServiceAccount, name: hb, namespace: kube-system}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "hb:nodes"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: hb, namespace: default}
rules:
  - {apiGroups: [""], resources: [events], verbs: [create]}
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [kubernetes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: hb, namespace: default}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: hb}
subjects:
  - {kind: ServiceAccount, name: hb, namespace: kube-system}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "hb:nodes"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: hb, namespace: kube-node-lease}
rules:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: hb, namespace: kube-node-lease}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: hb}
subjects:
  - {kind: ServiceAccount, name: hb, namespace: kube-system}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "hb:nodes"}
