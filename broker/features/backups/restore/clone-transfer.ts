// Transfers the point files and objects of a clone from the bucket of its origin into its own, and then writes its plan there.
// A repeated attempt skips the files that have arrived intact. A lost point file fails the attempt, and a lost object only shortens its log.

import { sizeText } from '../../../../common/base/text/size-text.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { clusterPrefix, objectKey, partitionPrefix } from '../../bucket/rules/object-key.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import {
  firstVariantAt,
  objectVariant,
  pointFileAt,
  pointFileVariant,
  withoutVariant,
} from '../rules/restore/clone-keys.ts';
import { nameIn, type PlanDraft, type RestorePlan, withArrivedObjects } from '../rules/restore/plan-draft.ts';
import type { ValidObject } from '../rules/saved-log.ts';
import { validObjects } from '../topic-restore/saved-records.ts';
import { damagedPointFile } from './restore-plan.ts';
import type { RestoreRun } from './restore-run.ts';

interface OriginFile {
  readonly key: string;
  readonly bytes: number;
  readonly crc: number;
  /** A key for the file in the bucket of the clone (`../rules/restore/clone-keys.ts`). */
  readonly ownKey: (variant: number) => string;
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
  /** The keys that earlier attempts have written, by `withoutVariant`. They may have wrong bytes. */
  #present = new Map<string, string[]>();
  /** The verified key of each file, by its key in the origin. A file is missing if the origin no longer has it intact. */
  readonly #arrived = new Map<string, string>();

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
      const keys: string[] = [];
      for await (const { objects } of own.calls.pages({ prefix: clusterPrefix(this.#clusterId) }))
        for (const { key } of objects) keys.push(key);
      this.#present = Map.groupBy(keys, withoutVariant);
    });
    const image = imageOf(point.metadata);
    // The point files come first, because the origin deletes them with their point.
    const files = point.partitions.flatMap((saved) =>
      saved.files.map((file) => ({
        ...file,
        saved,
        key: pointFileKey(chosen.clusterId, saved, file),
        ownKey: (variant: number) => pointFileKey(this.#clusterId, saved, pointFileVariant(file, variant)),
      })),
    );
    await this.#transfer('copies', files);
    const lost = files.find(({ key }) => !this.#arrived.has(key));
    if (lost !== undefined) throw damagedPointFile(lost.key, nameIn(image, lost.saved));
    const objects = await this.#findObjects();
    const objectFiles = [...objects].flatMap(([{ topicId, index }, valid]) =>
      valid.map(({ object }) => ({
        ...object,
        bytes: object.dataBytes + object.trailerBytes,
        ownKey: (variant: number) =>
          objectKey(partitionPrefix(this.#clusterId, topicId, index), objectVariant(object, variant)),
      })),
    );
    await this.#transfer('objects', objectFiles);
    const draft = withArrivedObjects(this.#draft, image, (saved) =>
      objects.get(saved)!.filter(({ object }) => this.#arrived.has(object.key)),
    );
    own.step = () => 'writing the plan';
    const plan = {
      ...draft.point,
      partitions: draft.point.partitions.map((saved) => this.#withOwnFiles(saved)),
    };
    return { ...draft, point: plan, listed: await own.pointsOf(this.#clusterId).writePlan(id, plan) };
  }

  #withOwnFiles(saved: SavedPartition): SavedPartition {
    const originId = this.#draft.chosen.clusterId;
    const files = saved.files.map((file) =>
      pointFileAt(file, this.#arrived.get(pointFileKey(originId, saved, file))!),
    );
    return { ...saved, files };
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

  /** `twins` are uploads of the same bytes, so one is enough. Resolves to its key in the clone, or to undefined if all are lost. */
  async #transferOne(twins: readonly OriginFile[]): Promise<string | undefined> {
    const { chosen, writer } = this.#draft;
    const { bytes, crc, ownKey } = twins[0]!;
    const to = this.#own.pointsOf(this.#clusterId);
    for (const key of this.#present.get(withoutVariant(ownKey(0))) ?? []) {
      if ((await to.readFile(key, bytes, crc)) !== undefined) return key;
      await to.delete(key);
    }
    const first = firstVariantAt(writer.sinceMs);
    for (const { key } of twins) {
      const content = await this.#origin.pointsOf(chosen.clusterId).readFile(key, bytes, crc);
      if (content !== undefined) return to.writeFile((attempt) => ownKey(first + attempt), content, crc);
    }
    return undefined;
  }

  async #transfer(kind: string, files: readonly OriginFile[]): Promise<void> {
    const total = sizeText(files.reduce((sum, { bytes }) => sum + bytes, 0));
    let done = 0;
    this.#own.step = () => `cloning the ${kind}: ${sizeText(done)} of ${total}`;
    const transfer = async (twins: readonly OriginFile[]): Promise<void> => {
      const ownKey = await this.#transferOne(twins);
      for (const { key, bytes } of twins) {
        if (ownKey !== undefined) this.#arrived.set(key, ownKey);
        done += bytes;
      }
    };
    const distinct = Map.groupBy(files, ({ key }) => withoutVariant(key)).values();
    const { large = [], small = [] } = Object.groupBy(distinct, ([file]) =>
      file!.bytes > largeBytes ? 'large' : 'small',
    );
    await processInParallel(large, () => largeInFlight, transfer);
    await processInParallel(small, () => smallInFlight, transfer);
  }
}
