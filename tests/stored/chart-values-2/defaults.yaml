enabled: true
image: test.invalid/hb:1
imagePullPolicy: IfNotPresent
imagePullSecrets: []
interval: 100ms
multiplier: 10
holdUp: 0s
actionLimit: 3
actOnLeave: false
ignorePods: []
dryRun: false
nodeSelector: {}
tolerations: [{operator: Exists}]
affinity: {}
priorityClassName: system-node-critical
podAnnotations: {}
podLabels: {}
keySecrets: []
admissionPolicies: true
apiServer:
  host: ""
  port: 6443
metrics:
  enabled: true
  port: 9694
maxUnavailable: 50%
resources:
  requests: {cpu: 10m, memory: 64Mi}
initResources: {}
