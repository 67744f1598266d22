# KEDA as an alternative to ConsumerGroup.spec.scale: use only one of the two. KEDA reads the lag from the broker as a Kafka client.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: order-consumer
spec:
  scaleTargetRef: { name: order-consumer }
  minReplicaCount: 1
  maxReplicaCount: 6
  cooldownPeriod: 300
  triggers:
    - type: kafka
      metadata:
        # KEDA resolves the name in its own namespace. Replace default with the namespace of the BrokerCluster.
        bootstrapServers: main-bootstrap.default.svc:9092
        consumerGroup: billing
        topic: orders
        lagThreshold: "500"
        # Never start more consumers than partitions.
        allowIdleConsumers: "false"
        # Each partition without a committed offset counts as a lag of 1. So a new group gets a consumer, also with minReplicaCount: 0.
        scaleToZeroOnInvalidOffset: "false"
