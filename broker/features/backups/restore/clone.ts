// Makes a new cluster from the restore point of another one, whose bucket it only reads. That origin may be alive: it is not
// disturbed, and it may delete objects and points at any time.
//
// A *clone* has its own cluster id, and shares no object with its origin:
//
// - With a bucket of its own, the founder transfers all objects and point files there, and writes the plan last
//   (`restore-plan.ts`). The rest is a usual restore.
// - Without one, its only broker downloads everything from the origin to its disk (`log-download.ts`).

import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../../common/base/prng.ts';
import { randomUuid } from '../../../../common/base/random-uuid.ts';
import { type ObjectStore, ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { emptyImage } from '../../../core/metadata/image.ts';
import { savedClusters } from '../points/saved-clusters.ts';
import { withRetentionPaused } from '../rules/restore/paused-retention.ts';
import type { RestorePlan } from '../rules/restore/plan-draft.ts';
import { withoutMirrors } from '../rules/restored-mirrors.ts';
import { CloneTransfer } from './clone-transfer.ts';
import { choosePoint } from './point-choice.ts';
import { draftPlan, readOrigin } from './restore-plan.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';

export interface CloneOrder {
  readonly configs: ConfigCache;
  readonly directory: string;
  /** The id that the settings give to the clone. */
  readonly clusterId: string | undefined;
  readonly emptyTopics: readonly string[];
}

export interface Clone {
  readonly clusterId: string;
  /** Without a bucket of its own, `listed` is the point of the origin. */
  readonly plan: RestorePlan;
}

/** The only way to the bucket of an origin. Its errors say which of the two buckets fails. */
export function readOnly(origin: ObjectStore): ObjectStore {
  const named = (error: unknown): never => {
    if (!(error instanceof ObjectStoreError)) throw error;
    throw new ObjectStoreError(error.code, `the source of the clone: ${error.message}`);
  };
  const refuse = (): never => {
    throw new Error('a clone never changes the bucket of its source');
  };
  return {
    get: (key, position, into) => origin.get(key, position, into).catch(named),
    list: (query) => origin.list(query).catch(named),
    put: refuse,
    delete: refuse,
    close: () => origin.close(),
  };
}

/** An interrupted clone gets the same id again, so it finds the files that it has transferred. A finished one changes the next id. */
async function idOfClone(own: RestoreRun, order: CloneOrder, originId: string): Promise<string> {
  const ids = (await savedClusters(own)).map(({ clusterId }) => clusterId);
  if (ids.includes(originId))
    throw new RestoreError(
      `the bucket of this cluster has the restore points of its source ${originId}; a clone needs a prefix of its own`,
    );
  if (ids.includes(order.clusterId ?? ''))
    throw new RestoreError(
      `the bucket already has restore points of ${order.clusterId}; a clone needs a new cluster id`,
    );
  const { caudalRemoteEndpoint, caudalRemoteUrl } = order.configs.brokerConfig(emptyImage);
  const seed = new TextEncoder().encode([caudalRemoteEndpoint, caudalRemoteUrl, originId, ...ids].join(' '));
  const prng = new Prng(crc32c(seed, 0, seed.length));
  return order.clusterId ?? randomUuid(() => prng.uint32());
}

/** `own` is undefined for a clone without a bucket. Rejects with RestoreError and ObjectStoreError. */
export async function makeClone(
  origin: RestoreRun,
  own: RestoreRun | undefined,
  order: CloneOrder,
): Promise<Clone> {
  const name = order.configs.brokerConfig(emptyImage).caudalRemoteClonePoint;
  for (;;) {
    const chosen = await choosePoint(origin, name, order.directory);
    if (order.clusterId === chosen.clusterId)
      throw new RestoreError(
        `this node is for cluster ${order.clusterId}, but a clone needs another id than its source`,
      );
    const clusterId = own
      ? await idOfClone(own, order, chosen.clusterId)
      : (order.clusterId ?? origin.ports.random.uuid());
    try {
      const point = await readOrigin(origin, chosen, order.emptyTopics);
      const draft = await draftPlan(
        origin,
        chosen,
        { ...point, metadata: withRetentionPaused(withoutMirrors(point.metadata)) },
        { configs: order.configs, isClone: true },
      );
      const plan = own
        ? await new CloneTransfer(origin, own, clusterId, draft).run()
        : { ...draft, listed: chosen.point };
      return { clusterId, plan };
    } catch (error) {
      if (!(error instanceof RestoreError)) throw error;
      // If the origin has deleted the point meanwhile, the choice is repeated. Most files of the next point have arrived already.
      const points = await origin.pointsOf(chosen.clusterId).list();
      if (points.some(({ key }) => key === chosen.point.key)) throw error;
    }
  }
}
