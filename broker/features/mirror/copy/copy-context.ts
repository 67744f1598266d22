// The ports and services that the copies of all mirrored partitions on one broker share.

import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { TieredStorage } from '../../tiering/tiered-storage.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { ReadPath } from '../../../host/replication/read/read-path.ts';
import type { TimestampLookups } from '../../../host/replication/read/timestamp-lookups.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { CopyLoad } from './copy-load.ts';
import type { CopyTally } from '../rules/copy/copy-tally.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';

export type MirrorCopyPorts = Pick<BrokerPorts, 'clock' | 'timers' | 'crc32c' | 'compression' | 'logger'>;

export interface CopyContext {
  readonly ports: MirrorCopyPorts;
  readonly tasks: Tasks;
  readonly image: () => MetadataImage;
  readonly replicas: ReplicaManager;
  /** Reads the local batches that are compared with those of the source cluster. */
  readonly reads: ReadPath;
  readonly lookUps: TimestampLookups;
  /** Undefined without a bucket. */
  readonly tiered: TieredStorage | undefined;
  readonly load: CopyLoad;
  readonly tally: CopyTally;
  /** The number of forwarded writes of a partition that the source cluster has not answered yet. */
  readonly writesInFlight: (leader: PartitionLeader) => number;
}
