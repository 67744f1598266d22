/** The bucket of a BrokerCluster, for old records and restore points. */
import { type Field, fields, optional, text, word } from '../schema.ts';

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
