// Dependencies of the files in this folder.

import type { BrokerId } from '../../base/brand.ts';
import type { Clock } from '../../port/clock.ts';
import type { Logger } from '../../port/logger.ts';
import type { Timers } from '../../port/timers.ts';
import type { CoordinatorHost } from '../coordinator/coordinator-host.ts';
import type { ControllerGate } from '../quorum/controller-gate.ts';
import type { MetadataView } from '../quorum/metadata-view.ts';
import type { ReadPath } from '../replication/read-path.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { BrokerCalls } from './broker-calls.ts';

export interface ReaderDependencies {
  readonly brokerId: BrokerId;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  readonly calls: BrokerCalls;
  readonly groups: CoordinatorHost;
  readonly replicas: ReplicaManager;
  readonly readPath: ReadPath;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
}
