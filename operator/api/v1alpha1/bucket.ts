/** The bucket of a BrokerCluster, for old records and restore points, and the status of a restore from it. */
import { type CelRule, type Field, fields, int32, list, optional, text, time, word } from '../schema.ts';

export interface WorkloadIdentitySpec {
  readonly clientId?: string;
  readonly tenantId?: string;
  readonly googleServiceAccount?: string;
}

export interface BucketSpec {
  readonly url: string;
  readonly endpoint?: string;
  readonly region?: string;
  readonly addressingStyle?: 'Path' | 'Virtual';
  readonly recoveryWindowDays?: number;
  readonly secretName?: string;
  readonly serviceAccountName?: string;
  readonly workloadIdentity?: WorkloadIdentitySpec;
}

export type BucketCloud = 's3' | 'azure' | 'gs';

/** The API server admits no other scheme. */
export const cloudOf = ({ url }: BucketSpec): BucketCloud => url.split(':', 1)[0] as BucketCloud;

const objectName = { maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$' };

const guid = { maxLength: 36, pattern: '^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$' };

const urlRule: CelRule = {
  rule: "self.matches('^(s3://|gs://|azure://[a-z0-9]{3,24}/)[^/@]+(/.*)?$')",
  message:
    'the URL is s3://BUCKET, gs://BUCKET or azure://ACCOUNT/CONTAINER, with or without /PREFIX; a server belongs in endpoint',
};

const workloadIdentity: Field<WorkloadIdentitySpec> = fields<WorkloadIdentitySpec>(
  {
    clientId: optional(
      text({ description: 'Azure: the client ID of the managed identity or application.', ...guid }),
    ),
    tenantId: optional(
      text({ description: 'Azure: its tenant. If omitted, that of the Kubernetes cluster.', ...guid }),
    ),
    googleServiceAccount: optional(
      text({
        description:
          'Google: the email address of an IAM service account to impersonate. If omitted, the ServiceAccount of the brokers needs the role itself.',
        maxLength: 253,
        pattern: '^[^@ ]+@[^@ ]+[.]gserviceaccount[.]com$',
      }),
    ),
  },
  {
    description:
      'On AKS or GKE, the brokers authenticate without keys. They run with a ServiceAccount that has the name of the BrokerCluster, and the operator annotates it.',
  },
);

export const bucketSpec: Field<BucketSpec> = fields<BucketSpec>(
  {
    url: text({
      description:
        'The bucket, as s3://BUCKET, gs://BUCKET or azure://ACCOUNT/CONTAINER, with or without /PREFIX. It must exist, and be private.',
      maxLength: 512,
      rules: [urlRule],
    }),
    endpoint: optional(
      text({
        description:
          'The URL of the server, such as an S3-compatible one. If omitted, the public service of Amazon, Google or Azure.',
        maxLength: 512,
        pattern: '^https?://[^@]+$',
      }),
    ),
    region: optional(text({ description: 'The region of a bucket in S3.', minLength: 1, maxLength: 63 })),
    addressingStyle: optional(
      word(['Path', 'Virtual'], {
        description:
          'Where requests name the bucket: in the path (path-style), or with Virtual in the host name (virtual-hosted-style), as Alibaba OSS and Tencent COS demand. If omitted, Path with an endpoint, and Virtual for Amazon S3.',
      }),
    ),
    recoveryWindowDays: optional(
      int32({
        description:
          'The window for point-in-time restore: how far back the restore points reach. Older points thin out to one an hour, and then to one a day. They cost storage, and keep deleted records. If omitted or 0, only the two newest complete points stay.',
        minimum: 0,
        maximum: 3650,
      }),
    ),
    secretName: optional(
      text({
        description:
          'A Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. For Azure it has AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN, and for Google one key file whose name ends in .json. A change of its content restarts no broker.',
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
    workloadIdentity: optional(workloadIdentity),
  },
  {
    description:
      'A bucket in S3, Google Cloud Storage or Azure Blob Storage, for tiered storage (the old records of topics with remote.storage.enable=true), and for restore points (backups).',
    rules: [
      {
        rule: 'has(self.workloadIdentity) ? !has(self.secretName) && !has(self.serviceAccountName) : has(self.secretName) != has(self.serviceAccountName)',
        message: 'choose one of secretName, serviceAccountName and workloadIdentity',
      },
      {
        rule: "self.url.startsWith('s3://') || !has(self.region) && !has(self.addressingStyle)",
        message: 'region and addressingStyle are only for a URL with s3://',
      },
      {
        rule: "!has(self.workloadIdentity) || !self.url.startsWith('s3://')",
        message:
          'workloadIdentity is for azure:// and gs://; for IRSA or Pod Identity, set serviceAccountName',
      },
      {
        rule: "!has(self.workloadIdentity) || !self.url.startsWith('azure://') || has(self.workloadIdentity.clientId) && !has(self.workloadIdentity.googleServiceAccount)",
        message: 'for Azure, workloadIdentity needs clientId, and has no googleServiceAccount',
      },
      {
        rule: "!has(self.workloadIdentity) || !self.url.startsWith('gs://') || !has(self.workloadIdentity.clientId) && !has(self.workloadIdentity.tenantId)",
        message: 'for Google, workloadIdentity has no clientId and no tenantId',
      },
    ],
  },
);

const durationPattern = '([0-9]+([.][0-9]+)?(ms|min|s|m|h|d))+';
const datePattern = '[0-9]{4}-[0-9]{2}-[0-9]{2}(T[0-9:.]{5,18}(Z|[-+][0-9]{2}:[0-9]{2}))?';

/** A cluster, and optionally the number of a restore point or a time. */
export const pointPattern: string = `^[-_A-Za-z0-9]{1,63}(@([0-9]{1,15}|(duration:|timestamp:-)${durationPattern}|timestamp:([0-9]{1,13}|${datePattern})))?$`;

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
      rules: [urlRule],
    }),
    point: optional(
      text({
        description:
          'The id of a cluster in that bucket, CLUSTER@NUMBER, or a time as in restoreFromBucket, such as latest@duration:3d. If omitted, the newest point of its only cluster.',
        pattern: pointPattern,
      }),
    ),
    endpoint: optional(
      text({
        description: 'The URL of its server. If omitted, as in a spec.bucket with the same scheme.',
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
          'A Secret like that of spec.bucket, whose keys need only the permissions to get and list. If omitted, the credentials of spec.bucket.',
        ...objectName,
      }),
    ),
  },
  {
    description:
      'A new cluster with empty volumes starts as a clone of the cluster in this bucket, with an id of its own. It only reads that bucket. With restoreFromBucket, restore points in spec.bucket come first. The field has no effect on a cluster that has started.',
  },
);

/** A rule of the whole spec. */
export const cloneCloudRule: CelRule = {
  rule: "!has(self.cloneFrom) || !has(self.bucket) || has(self.cloneFrom.secretName) || ['s3:', 'gs:', 'azure:'].all(s, self.cloneFrom.url.startsWith(s) == self.bucket.url.startsWith(s))",
  message: 'cloneFrom is in another cloud than spec.bucket, so it needs a secretName of its own',
};

export interface RestoreStatus {
  readonly point: string;
  readonly writer?: string;
  readonly reachesUpTo: string;
  readonly olderPartitions: number;
  readonly incompletePartitions?: number;
}

export interface BackupProgressStatus {
  readonly kind: 'RestorePoint' | 'TopicRestore' | 'ClusterRestore';
  readonly name?: string;
  readonly percent: number;
  readonly secondsLeft?: number;
  readonly message: string;
}

export const backupProgressMax = 16;

export const backupProgressStatus: Field<readonly BackupProgressStatus[]> = list(
  fields<BackupProgressStatus>(
    {
      kind: word<BackupProgressStatus['kind']>(['RestorePoint', 'TopicRestore', 'ClusterRestore'], {
        description: 'RestorePoint: a point is being written. The others are restores.',
      }),
      name: optional(
        text({ description: 'The number of the point, or the name of the topic.', maxLength: 249 }),
      ),
      percent: int32({
        description:
          'The share that is done. The entry changes when this does, and when the work stops or goes on.',
      }),
      secondsLeft: optional(
        int32({
          description: 'Remaining time at the rate of the last minute. Missing while nothing advances.',
        }),
      ),
      message: text({
        description: 'The amounts, the rate and the remaining time, for people.',
        maxLength: 512,
      }),
    },
    { description: 'A restore point or a restore that runs.' },
  ),
  {
    description: 'The progress of the restore point and of the restores that run.',
    maxItems: backupProgressMax,
  },
);

export const restoreStatus: Field<RestoreStatus> = fields<RestoreStatus>(
  {
    point: text({ description: 'The restore point, as CLUSTER@NUMBER.', maxLength: 128 }),
    writer: optional(
      text({ description: 'The cluster that wrote the point, as NAMESPACE/NAME if it was a BrokerCluster.' }),
    ),
    reachesUpTo: time({
      description:
        'The restore has recovered the records and offsets that were committed more than a second before this time.',
    }),
    olderPartitions: int32({
      description: 'The number of partitions that the point could not save. Their data ends earlier.',
    }),
    incompletePartitions: optional(
      int32({
        description:
          'The number of partitions that lack records of the point, because their tiered objects were gone.',
      }),
    ),
  },
  { description: 'The last restore of this cluster from its bucket.' },
);
