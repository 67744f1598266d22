# The committed offsets come back from the bucket. A reset that stays in this file does not run again.
apiVersion: caudal.dev/v1alpha1
kind: ConsumerGroup
metadata: { name: billing }
spec:
  clusterRef: { name: main }
