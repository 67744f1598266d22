# A cluster with topics, as a first user would ask for it.
cluster:
  create: true
  spec:
    storage: { size: 20Gi }
    config: { log.retention.hours: 48 }
topics:
  orders: { partitions: 6, config: { retention.ms: 604800000 } }
  audit: {}
