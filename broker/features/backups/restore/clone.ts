// Makes a new cluster from the restore point of another one, whose bucket it only reads. That *origin* may be alive: it is not
// disturbed, and it may delete objects and points at any time.
//
// A *clone* has its own cluster id, and shares no object with its origin:
//
// - With a bucket of its own, the founder transfers all objects and point files there, and writes the plan last. The rest is a usual restore.
// - Without one, its only broker downloads everything from the origin to its disk (`log-download.ts`).
//
// The *plan* is the restore point that a restore writes first. A *point file* is a file of a point with batches that no object has.

import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../../common/base/prng.ts';
import { randomUuid } from '../../../../common/base/random-uuid.ts';
import { sizeText } from '../../../../common/base/text/size-text.ts';
import { type ObjectStore, ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import type { ConfigCache } from '../../../core/config/config-cache.ts';
import { emptyImage } from '../../../core/metadata/image.ts';
import { withoutMirrors } from '../rules/restored-mirrors.ts';
import { clusterPrefix } from '../../bucket/rules/object-key.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { savedClusters } from '../points/saved-clusters.ts';
import { firstWholeOffset, type ValidObject, validObjects } from '../topic-restore/saved-records.ts';
import { choosePoint } from './point-choice.ts';
import {
  damagedPointFile,
  draftPlan,
  nameIn,
  type PlanDraft,
  readOrigin,
  type RestorePlan,
} from './restore-plan.ts';
import { RestoreError, type RestoreRun } from './restore-run.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';

export interface CloneOrder {
  readonly configs: ConfigCache;
  /** The id that the settings give to the clone. */
  readonly clusterId: string | undefined;
  readonly emptyTopics: readonly string[];
}

export interface Clone {
  readonly clusterId: string;
  /** Without a bucket of its own, `listed` is the point of the origin. */
  readonly plan: RestorePlan;
}

interface OriginFile {
  readonly key: string;
  readonly bytes: number;
  readonly crc: number;
}

/** An object of 64 MiB is in memory twice, so few large files are transferred at once. */
const largeBytes = 8 << 20;
const largeInFlight = 2;
const smallInFlight = 8;
const listingsInFlight = 32;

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

class Transfer {
  readonly #origin: RestoreRun;
  readonly #own: RestoreRun;
  readonly #clusterId: string;
  readonly #draft: PlanDraft;
  /** The files that an earlier attempt has transferred, with their sizes. */
  readonly #present = new Map<string, number>();
  /** The keys of the files that the origin no longer has intact. */
  readonly #lost = new Set<string>();

  constructor(origin: RestoreRun, own: RestoreRun, clusterId: string, draft: PlanDraft) {
    this.#origin = origin;
    this.#own = own;
    this.#clusterId = clusterId;
    this.#draft = draft;
  }

  async run(): Promise<RestorePlan> {
    const own = this.#own;
    const { point, id, chosen } = this.#draft;
    await own.retry(async () => {
      for await (const { objects } of own.calls.pages({ prefix: clusterPrefix(this.#clusterId) }))
        for (const { key, bytes } of objects) this.#present.set(key, bytes);
    });
    const image = imageOf(point.metadata);
    // The point files come first, because the origin deletes them with their point.
    const files = point.partitions.flatMap((saved) =>
      saved.files.map((file) => ({ ...file, saved, key: pointFileKey(chosen.clusterId, saved, file) })),
    );
    await this.#transfer('copies', files);
    const lost = files.find(({ key }) => this.#lost.has(key));
    if (lost !== undefined) throw damagedPointFile(lost.key, nameIn(image, lost.saved));
    const objects = await this.#findObjects();
    const objectFiles = [...objects.values()].flat().map(({ object }) => ({
      ...object,
      bytes: object.dataBytes + object.trailerBytes,
    }));
    await this.#transfer('objects', objectFiles);
    const missing = [...this.#draft.missing];
    const partitions = point.partitions.map((saved) => {
      const arrived = objects.get(saved)!.filter(({ object }) => !this.#lost.has(object.key));
      const startOffset = firstWholeOffset(saved, arrived, () => true);
      if (startOffset > saved.startOffset)
        missing.push({ partition: nameIn(image, saved), from: saved.startOffset, end: startOffset });
      return { ...saved, startOffset };
    });
    own.step = () => 'writing the plan';
    const plan = { ...point, partitions };
    return {
      ...this.#draft,
      missing,
      point: plan,
      listed: await own.pointsOf(this.#clusterId).write(id, plan),
    };
  }

  async #findObjects(): Promise<Map<SavedPartition, ValidObject[]>> {
    const { point, chosen } = this.#draft;
    const bucket = this.#origin.savedRecordsOf(chosen.clusterId);
    const found = new Map<SavedPartition, ValidObject[]>(point.partitions.map((saved) => [saved, []]));
    await processInParallel(
      point.partitions,
      () => listingsInFlight,
      async (saved) => void found.set(saved, await validObjects(bucket, saved)),
    );
    return found;
  }

  async #transfer(kind: string, files: readonly OriginFile[]): Promise<void> {
    const originId = this.#draft.chosen.clusterId;
    const from = this.#origin.pointsOf(originId);
    const to = this.#own.pointsOf(this.#clusterId);
    const total = sizeText(files.reduce((sum, { bytes }) => sum + bytes, 0));
    let done = 0;
    this.#own.step = () => `cloning the ${kind}: ${sizeText(done)} of ${total}`;
    const transfer = async ({ key, bytes, crc }: OriginFile): Promise<void> => {
      const ownKey = clusterPrefix(this.#clusterId) + key.slice(clusterPrefix(originId).length);
      if (this.#present.get(ownKey) !== bytes) {
        const content = await from.readFile(key, bytes, crc);
        if (content === undefined) this.#lost.add(key);
        else await to.writeFile(ownKey, content, crc);
      }
      done += bytes;
    };
    const { large = [], small = [] } = Object.groupBy(files, ({ bytes }) =>
      bytes > largeBytes ? 'large' : 'small',
    );
    await processInParallel(large, () => largeInFlight, transfer);
    await processInParallel(small, () => smallInFlight, transfer);
  }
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
    const chosen = await choosePoint(origin, name);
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
        { ...point, metadata: withoutMirrors(point.metadata) },
        order.configs,
      );
      const plan = own
        ? await new Transfer(origin, own, clusterId, draft).run()
        : { ...draft, listed: chosen.point };
      return { clusterId, plan };
    } catch (error) {
      if (!(error instanceof RestoreError)) throw error;
      // If the origin has deleted the point meanwhile, a newer one takes its place. Most of its files have arrived already.
      const points = await origin.pointsOf(chosen.clusterId).list();
      if (points.some(({ key }) => key === chosen.point.key)) throw error;
    }
  }
}
