// Broker configurations of the bucket for old records and restore points.

/** Seven days. A restore uses it, because it runs without the settings of the cluster. */
export const invalidKeepMsDefault = 604_800_000;

export const brokerBucketConfigDefinitions = [
  {
    name: 'caudal.remote.url',
    type: 'string',
    default: '',
    importance: 'high',
    scope: 'read-only',
    documentation:
      'Object storage bucket for tiered storage and restore points (backups), as s3://BUCKET, gs://BUCKET or azure://ACCOUNT/CONTAINER, with or without /PREFIX. All nodes of a cluster need the same one. Without it, all records stay on the disks.',
  },
  {
    name: 'caudal.remote.endpoint',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'URL of the server, such as an S3-compatible one. With azure://, it is the URL of the account. Without it, the bucket is in Amazon S3, Google Cloud Storage or Azure.',
  },
  {
    name: 'caudal.remote.region',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation: 'Region of an S3 bucket. Without it, the variable AWS_REGION applies, or else us-east-1.',
  },
  {
    name: 'caudal.remote.addressing.style',
    type: 'string',
    default: 'auto',
    valid: { oneOf: ['auto', 'path', 'virtual'] },
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Where requests name the bucket: in the path (path-style), or with virtual in the host name (virtual-hosted-style), as Alibaba OSS and Tencent COS demand. With auto, it is in the host name for Amazon S3, and in the path for caudal.remote.endpoint.',
  },
  {
    name: 'caudal.remote.restore',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'The id of a cluster with restore points in the bucket, or latest if the bucket has only one cluster. Nodes with empty data directories then bootstrap their cluster from its newest point, or from an older one with CLUSTER@NUMBER. CLUSTER@timestamp:2026-11-29T10:00:00Z and CLUSTER@duration:3d choose the newest point at or before a time. The value auto is like latest, but bootstraps an empty cluster if the bucket answers that it has no restore point. No restore takes the bucket of a cluster that is alive. The setting has no effect on a cluster that exists.',
  },
  {
    name: 'caudal.remote.restore.brokers',
    type: 'list',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Ids of the brokers that get the replicas of a restored cluster. Without it, these are the brokers in the list of peers.',
  },
  {
    name: 'caudal.remote.restore.space.check.enable',
    type: 'boolean',
    default: 'true',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'With false, a restore downloads also if its volume seems too small, as on a file system that compresses. If the disk then fills, the broker exits.',
  },
  {
    name: 'caudal.remote.restore.takeover',
    type: 'string',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Confirms that a restore takes the bucket from an owner that is alive, or that has another name. The log and /readyz of the waiting node have the value. It names one owner, so it confirms no later takeover.',
  },
  {
    name: 'caudal.remote.clone.url',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'The caudal.remote.url of another cluster. Nodes with empty data directories then bootstrap a clone of it, with a new cluster id. They only read that bucket. A clone with several brokers needs its own caudal.remote.url. With caudal.remote.restore, restore points in its own bucket come first. The setting has no effect on a cluster that exists.',
  },
  {
    name: 'caudal.remote.clone.point',
    type: 'string',
    default: 'latest',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'The restore point of which a clone is made: latest, the id of a cluster, or CLUSTER@NUMBER. A time such as latest@timestamp:2026-11-29T10:00:00Z or latest@duration:3d chooses the newest point at or before it.',
  },
  {
    name: 'caudal.remote.clone.endpoint',
    type: 'string',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Like caudal.remote.endpoint, for the source of a clone. Without it, that setting applies if both URLs have the same scheme.',
  },
  {
    name: 'caudal.remote.clone.region',
    type: 'string',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Like caudal.remote.region, for the source of a clone. Without it, that setting applies if both URLs have the same scheme.',
  },
  {
    name: 'caudal.remote.clone.credentials',
    type: 'string',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Like caudal.remote.credentials, for the source of a clone. They need only the permissions to get and list. Without it, that setting applies if both URLs have the same scheme.',
  },
  {
    name: 'caudal.remote.volumes.id',
    type: 'string',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Identifies the data directories in place of their inodes. Give each copy and each restored snapshot a new value, so that it protects the objects of its original. On Kubernetes, it is the UID of the BrokerCluster.',
  },
  {
    name: 'caudal.remote.owner.name',
    type: 'string',
    default: '',
    importance: 'low',
    scope: 'read-only',
    documentation:
      'A name for this installation, which its restore points store. A restore waits for a confirmation if another name has written the newest point. On Kubernetes, it is NAMESPACE/NAME of the BrokerCluster.',
  },
  {
    name: 'caudal.remote.heartbeat.ms',
    type: 'int',
    default: '10000',
    valid: { min: 100 },
    importance: 'low',
    scope: 'read-only',
    documentation:
      'Time between two heartbeats in the bucket, which show that this cluster is alive. Each costs one PUT request. A restore of this cluster first waits until four of them are missing.',
  },
  {
    name: 'caudal.remote.credentials',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'A credentials file of AWS, the CSV or JSON of an access key, a file that sets the variables, or a directory with the files AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, such as a mounted Secret. With gs://, it has a JSON file of Google. With azure://, it has AZURE_STORAGE_KEY, AZURE_STORAGE_SAS_TOKEN, or AZURE_CLIENT_SECRET with its ids. A change of the files needs no restart. Without it, credentials come from the environment, or from the workload identity.',
  },
  {
    name: 'caudal.remote.all.topics',
    type: 'boolean',
    default: null,
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Default of remote.storage.enable. With true, topics that tools create are tiered too.',
  },
  {
    name: 'caudal.remote.deleted.topics.ms',
    type: 'long',
    default: '86400000',
    valid: { min: 0 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation:
      'The last restore point that has a deleted topic stays until it has this age, and so do the objects of the topic. Until then, `caudal restore topic` can restore the topic. The points of caudal.remote.recovery.window.ms may keep it for longer. With 0, the next points erase all purged topics from the older ones.',
  },
  {
    name: 'caudal.remote.compaction.lag.ms',
    type: 'long',
    default: '86400000',
    valid: { min: 0 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation:
      'For up to this time, restore points upload only the new records of a compacted topic, and keep the records that compaction has removed. Then the topic is copied again. With 0, that happens after each compaction, which erases records sooner and uploads much more.',
  },
  {
    name: 'caudal.remote.recovery.window.ms',
    type: 'long',
    default: '0',
    valid: { min: 0 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation:
      'Window for point-in-time restore: how far back the restore points reach, such as 604800000 for a week. After two hours they thin out to one an hour, and after a day to one a day. With 0, only the two newest complete points stay.',
  },
  {
    name: 'caudal.remote.interval.ms',
    type: 'long',
    default: '900000',
    valid: { min: 1000 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation:
      'Interval between two restore points (backups). Also the longest time for which committed records of a tiered topic wait for their upload.',
  },
  {
    name: 'caudal.remote.stop.wait.ms',
    type: 'int',
    default: '0',
    valid: { min: 0 },
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'Above 0, a broker that stops first asks for a restore point, and serves for at most this time until the point is written. On Kubernetes, it is half of terminationGracePeriodSeconds.',
  },
  {
    name: 'caudal.remote.invalid.keep.ms',
    type: 'long',
    default: '604800000',
    valid: { min: 0 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'The older name of caudal.kept.records.ms. It counts where that setting is not given.',
  },
  {
    name: 'caudal.remote.election.wait.ms',
    type: 'long',
    default: '-1',
    valid: { min: -1 },
    importance: 'low',
    scope: 'cluster-wide',
    documentation:
      'Longest time for which a replica of a tiered topic waits for the bucket after an unclean leader election; -1 for no limit. After this time it leads with its own log, and newer records in the bucket become invalid. A replica with an open transaction keeps waiting, unless caudal.remote.election.open.transactions.enable is set.',
  },
  {
    name: 'caudal.remote.election.open.transactions.enable',
    type: 'boolean',
    default: 'false',
    importance: 'low',
    scope: 'cluster-wide',
    documentation:
      'With true, caudal.remote.election.wait.ms also ends the wait of a replica that has an open transaction. Only the bucket may know its outcome, so consumers can then skip its committed records, or get its aborted ones.',
  },
  {
    name: 'log.local.retention.bytes',
    type: 'long',
    default: '-2',
    valid: { min: -2 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Default of local.retention.bytes.',
  },
  {
    name: 'log.local.retention.ms',
    type: 'long',
    default: '-2',
    valid: { min: -2 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Default of local.retention.ms.',
  },
  {
    name: 'log.remote.copy.lag.bytes',
    type: 'long',
    default: '-1',
    valid: { min: -1 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Default of remote.copy.lag.bytes.',
  },
  {
    name: 'log.remote.copy.lag.ms',
    type: 'long',
    default: '0',
    valid: { min: -1 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Default of remote.copy.lag.ms.',
  },
  {
    name: 'remote.fetch.max.wait.ms',
    type: 'int',
    default: '500',
    valid: { min: 1 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation:
      'A fetch without any records waits so long for a download from the bucket, even if it asks for a shorter wait.',
  },
  {
    name: 'remote.list.offsets.request.timeout.ms',
    type: 'long',
    default: '30000',
    valid: { min: 1 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Longest wait for a lookup by timestamp in the bucket, if the request names none.',
  },
  {
    name: 'remote.log.manager.copy.max.bytes.per.second',
    type: 'long',
    default: '9223372036854775807',
    valid: { min: 1 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation: 'Throttles the uploads of this broker to the bucket.',
  },
  {
    name: 'remote.log.manager.fetch.max.bytes.per.second',
    type: 'long',
    default: '9223372036854775807',
    valid: { min: 1 },
    importance: 'medium',
    scope: 'cluster-wide',
    documentation:
      'Throttles the downloads of this broker from the bucket. It does not limit the restore of a cluster.',
  },
] as const;
