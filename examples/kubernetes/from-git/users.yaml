# The operator generates the password of shop. After the loss of the namespace, the Secret shop has a new one.
apiVersion: caudal.dev/v1alpha1
kind: User
metadata: { name: shop }
spec:
  clusterRef: { name: main }
  access:
    - { topic: orders, operations: [Read, Write] }
    - { topic: clicks, operations: [Read, Write] }
---
# The password of billing comes from secrets.yaml, so it stays the same.
apiVersion: caudal.dev/v1alpha1
kind: User
metadata: { name: billing }
spec:
  clusterRef: { name: main }
  authentication:
    type: scram-sha-512
    passwordSecretRef: { name: billing-password }
  access:
    - { topic: orders, operations: [Read] }
    - { group: billing, operations: [Read] }
