// Transfers the point files and objects of a clone from the bucket of its origin into its own, and then writes its plan there.
// A repeated attempt skips the files that have arrived. A lost point file fails the attempt, and a lost object only shortens its log.

import { sizeText } from '../../../../common/base/text/size-text.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { clusterPrefix } from '../../bucket/rules/object-key.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import { nameIn, type PlanDraft, type RestorePlan, withArrivedObjects } from '../rules/restore/plan-draft.ts';
import type { ValidObject } from '../rules/saved-log.ts';
import { validObjects } from '../topic-restore/saved-records.ts';
import { damagedPointFile } from './restore-plan.ts';
import type { RestoreRun } from './restore-run.ts';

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

export class CloneTransfer {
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
    const draft = withArrivedObjects(this.#draft, image, (saved) =>
      objects.get(saved)!.filter(({ object }) => !this.#lost.has(object.key)),
    );
    own.step = () => 'writing the plan';
    return { ...draft, listed: await own.pointsOf(this.#clusterId).writePlan(id, draft.point) };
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
