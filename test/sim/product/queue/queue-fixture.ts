/** What the workers know of the simulated share group. */
import type { Cluster } from '../../../../client/cluster.ts';
import { atCoordinator } from '../../../../client/groups/coordinator.ts';
import { orders } from '../../cluster/faulty-cluster.ts';
import { ShareSide } from '../../../support/groups/share-side.ts';
import type { SharedRecord } from '../../world/sim-share-session.ts';
import type { Fixture } from '../fixture.ts';
import type { GroupLife, QueueMoment } from './queue-history.ts';
import { groupId, type QueueRules } from './queue-rules.ts';

export interface QueueFixture {
  readonly rules: QueueRules;
  readonly now: QueueMoment;
  readonly life: GroupLife;
  /** Compares a delivery with the ledger. */
  onDelivered(record: SharedRecord): void;
}

export const shareSideOf = ({ world }: Fixture, cluster: Cluster): ShareSide =>
  new ShareSide(
    {
      ask: (api, versionMax, request) =>
        atCoordinator(cluster, groupId, ({ connection }) => connection.request(api, request, { versionMax })),
      nameOf: () => orders.topic,
      sleep: (ms) => world.sleep(ms),
    },
    groupId,
  );
