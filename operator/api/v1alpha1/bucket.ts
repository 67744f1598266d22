/** The bucket of a BrokerCluster, for old records and restore points, and the status of a restore from it. */
import { type Field, fields, int32, optional, text, time, word } from '../schema.ts';

export interface BucketSpec {
  readonly url: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly addressingStyle?: 'Path' | 'Virtual';
  readonly secretName?: string;
  readonly serviceAccountName?: string;
}

const objectName = { maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$' };

export const bucketSpec: Field<BucketSpec> = fields<BucketSpec>(
  {
    url: text({
      description: 'The bucket, as s3://BUCKET or s3://BUCKET/PREFIX. It must exist, and be private.',
      maxLength: 512,
      pattern: '^s3://[^/@]+(/.*)?$',
    }),
    endpoint: optional(
      text({
        description: 'The URL of an S3-compatible server. If omitted, Amazon S3.',
        maxLength: 512,
        pattern: '^https?://[^@]+$',
      }),
    ),
    region: optional(text({ description: 'The region of the bucket.', minLength: 1, maxLength: 63 })),
    addressingStyle: optional(
      word(['Path', 'Virtual'], {
        description:
          'Where requests name the bucket: in the path, or with Virtual in the host name, as Alibaba OSS and Tencent COS demand. If omitted, Path with an endpoint, and Virtual for Amazon S3.',
      }),
    ),
    secretName: optional(
      text({
        description:
          'A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. A change of its content restarts no broker.',
        ...objectName,
      }),
    ),
    serviceAccountName: optional(
      text({
        description:
          'A ServiceAccount of yours that has access to the bucket, as with IRSA or Pod Identity. The brokers run with it.',
        ...objectName,
      }),
    ),
  },
  {
    description:
      'An S3-compatible bucket for the old records of topics with remote.storage.enable=true, and for restore points.',
    rules: [
      {
        rule: 'has(self.secretName) != has(self.serviceAccountName)',
        message: 'choose secretName or serviceAccountName',
      },
    ],
  },
);

export interface CloneSpec {
  readonly url: string;
  readonly point?: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly secretName?: string;
}

export const cloneSpec: Field<CloneSpec> = fields<CloneSpec>(
  {
    url: text({
      description: 'The value of bucket.url in the other cluster.',
      maxLength: 512,
      pattern: '^s3://[^/@]+(/.*)?$',
    }),
    point: optional(
      text({
        description:
          'The id of a cluster in that bucket, or CLUSTER@NUMBER. If omitted, the newest point of its only cluster.',
        pattern: '^[-_A-Za-z0-9]{1,63}(@[0-9]{1,15})?$',
      }),
    ),
    endpoint: optional(
      text({
        description: 'The URL of its server. If omitted, as in spec.bucket.',
        maxLength: 512,
        pattern: '^https?://[^@]+$',
      }),
    ),
    region: optional(
      text({ description: 'Its region. If omitted, as in spec.bucket.', minLength: 1, maxLength: 63 }),
    ),
    secretName: optional(
      text({
        description:
          'A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, which need only get and list. If omitted, the credentials of spec.bucket.',
        ...objectName,
      }),
    ),
  },
  {
    description:
      'A new cluster with empty volumes starts as a clone of the cluster in this bucket, with an id of its own. It only reads that bucket. With restoreFromBucket, restore points in spec.bucket come first. The field has no effect on a cluster that has started.',
  },
);

export interface RestoreStatus {
  readonly point: string;
  readonly writer?: string;
  readonly reachesUpTo: string;
  readonly olderPartitions: number;
}

export const restoreStatus: Field<RestoreStatus> = fields<RestoreStatus>(
  {
    point: text({ description: 'The restore point, as CLUSTER@NUMBER.', maxLength: 128 }),
    writer: optional(
      text({ description: 'The cluster that wrote the point, as NAMESPACE/NAME if it was a BrokerCluster.' }),
    ),
    reachesUpTo: time({
      description:
        'The restore has brought back the records and offsets that were committed before this time.',
    }),
    olderPartitions: int32({
      description: 'The number of partitions that the point could not save. Their data ends earlier.',
    }),
  },
  { description: 'The last restore of this cluster from its bucket.' },
);
