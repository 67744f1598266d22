# All options are enabled, for two namespaces. Dashboards have their own test.
fullnameOverride: caudal
commonLabels: { team: data }
image:
  registry: registry.example.org
  repository: team/caudal
  digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
imagePullSecrets: [{ name: pull }]
watchNamespaces: [streams, billing]
replicas: 2
logLevel: debug
deletionDeadline: 30m
serviceAccount: { annotations: { example.org/role: caudal } }
podLabels: { example.org/pool: tools }
podAnnotations: { example.org/note: hello }
nodeSelector: { kubernetes.io/os: linux }
tolerations: [{ key: tools, operator: Exists }]
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 1
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector: { matchLabels: { app.kubernetes.io/component: operator } }
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector: { matchLabels: { app.kubernetes.io/component: operator } }
priorityClassName: system-cluster-critical
extraEnv: [{ name: NODE_OPTIONS, value: --max-old-space-size=128 }, { name: CAUDAL_NODE_INTERNALS, value: "off" }]
extraVolumes: [{ name: extra, emptyDir: {} }]
extraVolumeMounts: [{ name: extra, mountPath: /extra }]
networkPolicy:
  prometheus: { namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }
metrics:
  serviceMonitor: { enabled: true, labels: { release: prometheus } }
  podMonitor: { enabled: true }
prometheusRule:
  enabled: true
  labels: { release: prometheus }
  alertLabels: { team: data }
  disabled: [CaudalSyncSlow]
cluster: { create: true, name: events, spec: { zones: [a, b] } }
topics: { orders: { partitions: 12, deletionPolicy: Delete, deleteIfUnused: true } }
