{{- /* SPDX-License-Identifier: GPL-2.0 */ -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-uninstall
  namespace: {{ .Release.Namespace }}
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    spec:
      {{- include "hb.pod" . | nindent 6 }}
      serviceAccountName: {{ .Release.Name }}-uninstall
      restartPolicy: Never
      {{- /* It runs on a living Node of the chart, even if all have taints. The last two match no
             taint, and keep Kubernetes from adding tolerations for dead Nodes. */}}
      tolerations:
        - {operator: Exists, effect: NoSchedule}
        - {key: node.kubernetes.io/unreachable, value: never, effect: NoExecute}
        - {key: node.kubernetes.io/not-ready, value: never, effect: NoExecute}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: hb/down, operator: DoesNotExist}
                  - {key: hb/ignore, operator: DoesNotExist}
                  - {key: hb/packages, operator: DoesNotExist}
      containers:
        - name: uninstall
          command: [/usr/libexec/hb/uninstall]
          {{- include "hb.container" . | nindent 10 }}
          securityContext: {{- include "hb.unprivileged" . | nindent 12 }}
          {{- /* bash writes long texts to a file. */}}
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}]
