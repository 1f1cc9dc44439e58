image: test.invalid/hb:1
imagePullPolicy: Always
imagePullSecrets: [registry]
interval: 50ms
multiplier: 6
actionLimit: 5
actOnLeave: true
dryRun: true
nodeSelector: {pool: edge}
keySecrets: [old, new]
admissionPolicies: false
apiServer: {host: 203.0.113.9, port: 8443}
metrics: {enabled: false, port: 9700}
maxUnavailable: 2
resources:
  limits: {memory: 256Mi}
enabled: true
holdUp: 30s
ignorePods: [example.org/keep, role=primary]
tolerations: [{key: gpu, operator: Exists}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions: [{key: zone, operator: In, values: [a, b]}]
priorityClassName: ""
podAnnotations: {example.org/note: "1"}
podLabels: {team: network}
initResources:
  limits: {memory: 1Gi}
