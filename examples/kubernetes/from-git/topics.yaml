# Keep the default deletionPolicy, Retain. With Delete, the deletion of the namespace may delete a topic in the bucket too.
apiVersion: caudal.dev/v1alpha1
kind: Topic
metadata: { name: orders }
spec: { clusterRef: { name: main }, partitions: 3 }
---
apiVersion: caudal.dev/v1alpha1
kind: Topic
metadata: { name: clicks }
spec:
  clusterRef: { name: main }
  partitions: 3
  config: { remote.storage.enable: "true" }
