# SPDX-License-Identifier: GPL-2.0
# What EndpointSlices=yes needs besides traffic.yaml. policy.yaml confines it to hb's own slices.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: hb-members, namespace: kube-system}
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: hb-members, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: hb-members}
subjects:
  - {kind: ServiceAccount, name: hb, namespace: kube-system}
  - {apiGroup: rbac.authorization.k8s.io, kind: Group, name: "hb:nodes"}
