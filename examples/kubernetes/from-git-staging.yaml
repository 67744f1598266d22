# Staging, as a clone of the cluster in from-git. Apply it in another namespace, in place of from-git/cluster.yaml.
# The clone only reads the bucket of production. Give it keys that may only get and list there, in the Secret production-reader.
# It has all records and users of production, so protect it in the same way.
apiVersion: caudal.dev/v1alpha1
kind: BrokerCluster
metadata: { name: main }
spec:
  replicas: 3
  bucket:
    url: s3://shop/staging
    endpoint: https://s3.example.com # Remove this line for Amazon S3.
    region: us-east-1
    secretName: bucket-keys
  cloneFrom:
    url: s3://shop/main
    secretName: production-reader
  # After a loss, staging comes back from its own bucket. It is cloned only while that has no restore point.
  restoreFromBucket: auto
  listeners:
    - { name: internal, type: Internal, port: 9093, tls: true, authentication: scram-sha-512 }
  security:
    authorization: true
