# Three brokers that keep a deleted topic for a day; Kafka's brokers can never join after a deletion. Clients in their namespace use main-bootstrap:9092.
apiVersion: caudal.dev/v1alpha1
kind: BrokerCluster
metadata: { name: main }
spec: { replicas: 3, config: { caudal.topic.undelete.ms: 86400000 } }
