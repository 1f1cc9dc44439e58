{{- /* SPDX-License-Identifier: GPL-2.0 */ -}}
{{- $name := print .Release.Name "-key" }}
{{- $old := lookup "v1" "Secret" .Release.Namespace $name }}
{{- /* The operator's own Secret can have this name too. */}}
{{- $ours := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $old) .Release.Name }}
{{- /* daemonset.yaml refuses an upgrade that would need a new key for running pods. */}}
{{- /* A chart that is switched off keeps its key, because nodes with the packages may use it. */}}
{{- if and (or (include "hb.enabled" .) $ours) (or (not .Values.keySecrets) (and $ours (has $name .Values.keySecrets))) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "hb.labels" . | nindent 4 }}
{{- /* A tool that renders the chart without the cluster would make a new key each time. */}}
immutable: true
data:
  key: {{ dig "data" "key" (randBytes 32 | b64enc) $old | quote }}
{{- end }}
