// Broker configurations that name the bucket for old records and restore points.

export const brokerBucketConfigDefinitions = [
  {
    name: 'caudal.remote.url',
    type: 'string',
    default: '',
    importance: 'high',
    scope: 'read-only',
    documentation:
      'Bucket for tiered topics and restore points, as s3://BUCKET or s3://BUCKET/PREFIX. All nodes of a cluster need the same one. Without it, all records stay on the disks.',
  },
  {
    name: 'caudal.remote.endpoint',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation: 'URL of an S3-compatible server. Without it, the bucket is in Amazon S3.',
  },
  {
    name: 'caudal.remote.region',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation: 'Region of the bucket. Without it, the variable AWS_REGION applies, or else us-east-1.',
  },
  {
    name: 'caudal.remote.restore',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'The id of a cluster with restore points in the bucket, or latest if the bucket has only one cluster. Nodes with empty folders then found their cluster from its newest point. It has no effect on a cluster that exists.',
  },
  {
    name: 'caudal.remote.credentials',
    type: 'string',
    default: '',
    importance: 'medium',
    scope: 'read-only',
    documentation:
      'A credentials file of AWS, or a folder with the files AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, such as a mounted Secret. A change of the files needs no restart. Without it, credentials come from the environment, as in other programs that use S3.',
  },
] as const;
