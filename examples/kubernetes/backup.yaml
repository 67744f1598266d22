# Snapshots of the volumes of all brokers of the cluster in quickstart.yaml. The storage must support VolumeSnapshots.
# A new BrokerCluster `main` with `restoreFrom: before-upgrade` starts with this data.
apiVersion: caudal.dev/v1alpha1
kind: BrokerBackup
metadata: { name: before-upgrade }
spec:
  clusterRef: { name: main }
