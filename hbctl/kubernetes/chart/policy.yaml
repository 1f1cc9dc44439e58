# SPDX-License-Identifier: GPL-2.0
# Confines the account of hb to hb's own writes, and gives its requests a queue of their own.
# This needs Kubernetes 1.30. The chart replaces the names and the account in this file.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: hb-nodes}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [nodes, nodes/status]}
  matchConditions:
    - name: account
      expression: >-
        request.userInfo.username == 'system:serviceaccount:kube-system:hb' || 'hb:nodes' in request.userInfo.groups
  variables:
    - name: both
      expression: "dyn([[object, oldObject], [oldObject, object]])"
    - name: movesPods
      expression: authorizer.group('').resource('pods').check('delete').allowed()
  validations:
    - message: hb may change only the label hb/down
      expression: >-
        variables.both.all(o, o[0].metadata.?labels.orValue({}).all(key, key == 'hb/down' ||
          o[0].metadata.?labels[?key] == o[1].metadata.?labels[?key]))
    - message: hb may change only annotations that begin with hb/
      expression: >-
        variables.both.all(o, o[0].metadata.?annotations.orValue({}).all(key, key.startsWith('hb/') ||
          o[0].metadata.?annotations[?key] == o[1].metadata.?annotations[?key]))
    - message: hb may change only its own taints
      expression: >-
        variables.both.all(o, o[0].spec.?taints.orValue([]).all(taint,
          taint in o[1].spec.?taints.orValue([]) ||
          taint.key == 'hb/down' && taint.effect == 'NoSchedule' ||
          taint.key == 'node.kubernetes.io/out-of-service' && taint.?value.orValue('') == 'hb' &&
            variables.movesPods))
    - message: hb may change no other field of a Node
      expression: >-
        object.status == oldObject.status &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        variables.both.all(o, o[0].spec.all(key, key == 'taints' ||
          key in o[1].spec && o[0].spec[key] == o[1].spec[key]))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: hb-pods}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/status]}
  matchConditions:
    - name: account
      expression: >-
        request.userInfo.username == 'system:serviceaccount:kube-system:hb' || 'hb:nodes' in request.userInfo.groups
  variables:
    - name: both
      expression: "dyn([[object, oldObject], [oldObject, object]])"
    # A takeover ends a pod before it deletes it.
    - name: ends
      expression: >-
        object.status.phase == 'Failed' && authorizer.group('').resource('pods').check('delete').allowed()
  validations:
    - message: hb may change only the condition Ready of a pod
      expression: >-
        variables.both.all(o, o[0].status.?conditions.orValue([]).all(condition,
          condition.type == 'Ready' || condition in o[1].status.?conditions.orValue([]) ||
          condition.type == 'DisruptionTarget' && variables.ends))
    - message: hb may change no other field of a pod
      expression: >-
        object.metadata.?labels == oldObject.metadata.?labels &&
        object.metadata.?annotations == oldObject.metadata.?annotations &&
        object.metadata.?finalizers == oldObject.metadata.?finalizers &&
        object.metadata.?ownerReferences == oldObject.metadata.?ownerReferences &&
        variables.both.all(o, o[0].status.all(key, key == 'conditions' ||
          key in o[1].status && o[0].status[key] == o[1].status[key] ||
          key == 'phase' && variables.ends))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: hb-members}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [endpointslices]
  matchConditions:
    - name: account
      expression: >-
        request.userInfo.username == 'system:serviceaccount:kube-system:hb' || 'hb:nodes' in request.userInfo.groups
  validations:
    - message: hb may write only the EndpointSlices of hb-members
      expression: >-
        [object, oldObject].all(slice, slice == null || slice.metadata.name.startsWith('hb-members-') &&
          slice.metadata.?labels[?'kubernetes.io/service-name'].orValue('') == 'hb-members')
    # Only the token of a pod names a node.
    - message: a pod of hb may add only its own node to the members
      expression: >-
        object == null ||
        request.userInfo.?extra[?'authentication.kubernetes.io/node-name'].orValue([]).all(node,
          object.metadata.name == 'hb-members-' + node &&
          object.endpoints.all(endpoint, endpoint.?nodeName.orValue('') == node))
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: hb-events}
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [events]}
  matchConditions:
    - name: account
      expression: >-
        request.userInfo.username == 'system:serviceaccount:kube-system:hb' || 'hb:nodes' in request.userInfo.groups
  validations:
    - message: hb may write only Events about Nodes, in its own name
      expression: >-
        dyn(object).involvedObject.?kind.orValue('') == 'Node' &&
        dyn(object).?source.?component.orValue('') == 'hb-kube'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: hb-events}
spec: {policyName: hb-events, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: hb-nodes}
spec: {policyName: hb-nodes, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: hb-pods}
spec: {policyName: hb-pods, validationActions: [Deny]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: hb-members}
spec: {policyName: hb-members, validationActions: [Deny]}
---
# Without this, the nodes would share a queue with the controllers for which hb waits.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: {name: hb-requests}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 20
    lendablePercent: 50
    limitResponse: {type: Queue, queuing: {queues: 16, handSize: 2, queueLengthLimit: 100}}
---
# Each schema is a flow of its own, so the marks do not wait behind many nodes that start.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: hb-members}
spec:
  matchingPrecedence: 850
  priorityLevelConfiguration: {name: hb-requests}
  rules:
    - subjects:
        - {kind: ServiceAccount, serviceAccount: {name: hb, namespace: kube-system}}
        - {kind: Group, group: {name: "hb:nodes"}}
      resourceRules:
        - {apiGroups: [discovery.k8s.io, authorization.k8s.io], resources: ["*"], verbs: ["*"],
           clusterScope: true, namespaces: ["*"]}
        - {apiGroups: [""], resources: [nodes], verbs: [watch], clusterScope: true}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata: {name: hb-marks}
spec:
  matchingPrecedence: 851
  priorityLevelConfiguration: {name: hb-requests}
  rules:
    - subjects:
        - {kind: ServiceAccount, serviceAccount: {name: hb, namespace: kube-system}}
        - {kind: Group, group: {name: "hb:nodes"}}
      resourceRules:
        - {apiGroups: ["*"], resources: ["*"], verbs: ["*"], clusterScope: true, namespaces: ["*"]}
