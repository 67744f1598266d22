// The ports and the other parts of the broker that the leader of share partitions uses.

import type { BrokerConfig } from '../../../core/config/config-tables.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { BrokerPeers } from '../../broker-peers.ts';
import type { InternalTopics } from '../../coordinator/internal-topics.ts';
import type { BrokerMembership } from '../../membership/broker-membership.ts';
import type { ReadPath } from '../../replication/read/read-path.ts';
import type { TimestampLookups } from '../../replication/read/timestamp-lookups.ts';
import type { ReplicaManager } from '../../replication/replica-manager.ts';
import type { RequestDeadlines } from '../../replication/request-deadlines.ts';
import type { ShareStates } from '../share-states.ts';

export interface ShareLeaderDependencies
  extends Pick<BrokerPorts, 'clock' | 'timers' | 'logger' | 'crc32c' | 'compression'> {
  readonly replicas: ReplicaManager;
  readonly membership: Pick<BrokerMembership, 'mayBeReplaced'>;
  readonly shareStates: ShareStates;
  readonly readPath: ReadPath;
  readonly lookUps: TimestampLookups;
  readonly deadlines: RequestDeadlines;
  readonly internalTopics: InternalTopics;
  /** Sends dead letters and reminders to other brokers. Undefined if this broker is a cluster of its own. */
  readonly peers: BrokerPeers | undefined;
  readonly image: () => MetadataImage;
  readonly config: () => BrokerConfig;
}
