/** What the workers know of the simulated share group. */
import type { Cluster } from '../../../../client/cluster.ts';
import type { Connection } from '../../../../client/connection.ts';
import { atCoordinator } from '../../../../client/groups/coordinator.ts';
import { orders } from '../../cluster/faulty-cluster.ts';
import { type ShareLink, ShareSide } from '../../../support/groups/share-side.ts';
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

/** Like a real client, it asks for the coordinator only at first, and after an error. */
export function shareSideOf({ world }: Fixture, cluster: Cluster): ShareSide {
  let coordinator: Connection | undefined;
  const ask: ShareLink['ask'] = async (api, versionMax, request) => {
    const connection =
      coordinator ?? (await atCoordinator(cluster, groupId, async (found) => found.connection));
    coordinator = undefined;
    const response = await connection.request(api, request, { versionMax });
    if ((response as { errorCode?: number }).errorCode === 0) coordinator = connection;
    return response;
  };
  return new ShareSide({ ask, nameOf: () => orders.topic, sleep: (ms) => world.sleep(ms) }, groupId);
}
