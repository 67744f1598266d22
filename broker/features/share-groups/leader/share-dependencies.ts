// The ports and the other parts of the broker that the leader of share partitions uses.

import type { Tasks } from '../../../../common/flow/tasks.ts';
import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { BrokerPeers } from '../../../host/broker-peers.ts';
import type { InternalTopics } from '../../../host/coordinator/internal-topics.ts';
import type { BrokerMembership } from '../../../host/membership/broker-membership.ts';
import type { ReadPath } from '../../../host/replication/read/read-path.ts';
import type { TimestampLookups } from '../../../host/replication/read/timestamp-lookups.ts';
import type { ReplicaManager } from '../../../host/replication/replica-manager.ts';
import type { RequestDeadlines } from '../../../host/replication/request-deadlines.ts';
import type { ShareStates } from '../share-states.ts';

export interface ShareLeaderDependencies
  extends Pick<BrokerPorts, 'budgets' | 'clock' | 'timers' | 'logger' | 'crc32c' | 'compression'> {
  readonly tasks: Tasks;
  readonly replicas: ReplicaManager;
  /** `mayBeReplaced` is true if this broker's session with the controller has expired. */
  readonly membership: Pick<BrokerMembership, 'mayBeReplaced'>;
  /** Reads and writes the stored state of share partitions, at a share coordinator on any broker. */
  readonly shareStates: ShareStates;
  /** Reads record batches from memory, the disk or object storage. */
  readonly readPath: ReadPath;
  /** Finds the offset for a timestamp, for `share.auto.offset.reset=by_duration`. */
  readonly lookUps: TimestampLookups;
  /** Times the long polls of ShareFetch requests. */
  readonly deadlines: RequestDeadlines;
  /** Creates a missing dead-letter topic, if the broker's settings allow that. */
  readonly internalTopics: InternalTopics;
  /** Sends dead letters and reminders to other brokers. Undefined if this broker is a cluster of its own. */
  readonly peers: BrokerPeers | undefined;
  readonly image: () => MetadataImage;
  readonly config: () => BrokerConfig;
}
