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
metrics: {enabled: true, port: 9700}
maxUnavailable: 2
resources:
  limits: {memory: 256Mi}
