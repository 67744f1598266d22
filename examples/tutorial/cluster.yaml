# The cluster, the topic and the group of docs/start/tutorial.md.
apiVersion: caudal.dev/v1alpha1
kind: BrokerCluster
metadata: { name: main }
spec: { replicas: 3, console: {} }
---
apiVersion: caudal.dev/v1alpha1
kind: Topic
metadata: { name: payments }
spec: { clusterRef: { name: main }, partitions: 6, ordering: strict }
---
apiVersion: caudal.dev/v1alpha1
kind: ConsumerGroup
metadata: { name: ledger }
spec: { clusterRef: { name: main } }
