// Transfers the point files and objects of a clone from the bucket of its origin into its own, and then writes its plan there.
// A repeated attempt skips the files that have arrived intact. A lost point file fails the attempt, and a lost object only shortens its log.

import { sizeText } from '../../../../common/base/text/size-text.ts';
import { processInParallel } from '../../../../common/flow/parallel-work.ts';
import { objectKey, partitionPrefix } from '../../bucket/rules/object-key.ts';
import { imageOf } from '../../bucket/rules/point-format.ts';
import { pointFileKey } from '../../bucket/rules/point-key.ts';
import {
  firstNonceAt,
  objectWithNonce,
  pointFileWithNonce,
  withoutNonce,
  nonceOf,
  withNonces,
} from '../rules/restore/clone-keys.ts';
import { nameIn, type PlanDraft, type RestorePlan, withArrivedObjects } from '../rules/restore/plan-draft.ts';
import type { ValidObject } from '../rules/saved-log.ts';
import { validObjects, singleObjects } from '../topic-restore/saved-records.ts';
import { damagedPointFile } from './restore-plan.ts';
import type { RestoreRun } from './restore-run.ts';
import type { SavedLog } from '../../bucket/rules/points/saved-log-format.ts';
import { objectsBetween } from './object-listings.ts';
import { type NamedFile, NamedFiles } from '../../bucket/rules/points/named-files.ts';
import type { PointFileList } from '../../bucket/rules/points/file-list.ts';
import type { PointStore } from '../../bucket/points/point-store.ts';
import { runsOf } from '../../bucket/rules/object-runs.ts';
import type { ValidOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';

interface OriginFile {
  readonly key: string;
  readonly bytes: number;
  readonly crc: number;
  /** A key for the file in the bucket of the clone (`../rules/restore/clone-keys.ts`). */
  readonly ownKey: (nonce: number) => string;
}

/** An object of 64 MiB is in memory twice, so few large files are transferred at once. */
const largeBytes = 8 << 20;
const largeInFlight = 2;
const filesInFlight = 8;
const listingsInFlight = 32;
const objectsPerPage = 500;

const sizeOf = ({ object }: ValidObject): number => object.dataBytes + object.trailerBytes;

function* filesOf(partitions: readonly SavedLog[]): Generator<NamedFile> {
  for (const saved of partitions) {
    let at = 0;
    for (const file of saved.files) yield { saved, file, at: at++ };
  }
}

export class CloneTransfer {
  readonly #origin: RestoreRun;
  readonly #own: RestoreRun;
  readonly #clusterId: string;
  readonly #draft: PlanDraft;
  readonly #all = new ConcurrencyLimit(filesInFlight);
  readonly #large = new ConcurrencyLimit(largeInFlight);
  #doneBytes = 0;

  constructor(origin: RestoreRun, own: RestoreRun, clusterId: string, draft: PlanDraft) {
    this.#origin = origin;
    this.#own = own;
    this.#clusterId = clusterId;
    this.#draft = draft;
  }

  async run(): Promise<RestorePlan> {
    const { point, id } = this.#draft;
    const image = imageOf(point.metadata);
    // The point files come first, because the origin deletes them with their point.
    const files = await this.#transferPointFiles(image);
    const arrived = await this.#transferObjects();
    const draft = withArrivedObjects(this.#draft, image, (saved) => arrived.get(saved)!);
    this.#own.meter.beginStep(() => 'writing the plan');
    const partitions = draft.point.partitions.map((saved, at) => ({ ...saved, files: files[at]! }));
    const plan = { ...draft.point, partitions };
    return { ...draft, point: plan, listed: await this.#target.writePlan(id, plan) };
  }

  get #target(): PointStore {
    return this.#own.pointsOf(this.#clusterId);
  }

  #report(kind: string, sizes: readonly number[]): void {
    const totalBytes = sizes.reduce((sum, bytes) => sum + bytes, 0);
    this.#doneBytes = 0;
    const step = (): string => `cloning the ${kind}: ${sizeText(this.#doneBytes)} of ${sizeText(totalBytes)}`;
    this.#own.meter.beginStep(step, { phase: 'cloning', totalBytes, doneBytes: () => this.#doneBytes });
  }

  #onTransferred(bytes: number): void {
    this.#doneBytes += bytes;
    this.#own.begin();
  }

  #originFile({ saved, file }: NamedFile): OriginFile {
    return {
      ...file,
      key: pointFileKey(this.#draft.chosen.clusterId, saved, file),
      ownKey: (nonce) => pointFileKey(this.#clusterId, saved, pointFileWithNonce(file, nonce)),
    };
  }

  /** Resolves to the files of each partition in the bucket of the clone. */
  async #transferPointFiles(image: MetadataImage): Promise<PointFileList[]> {
    const { partitions } = this.#draft.point;
    this.#report(
      'copies',
      partitions.map(({ files }) => files.bytes),
    );
    // The verified nonce of each file, or 0.
    const nonces = new Map(partitions.map((saved) => [saved, new Uint32Array(saved.files.length)]));
    const isMissing = ({ saved, at }: NamedFile): boolean => nonces.get(saved)![at] === 0;
    const onArrived = (one: NamedFile, key: string): void => {
      if (isMissing(one)) this.#onTransferred(one.file.bytes);
      nonces.get(one.saved)![one.at] = nonceOf(key);
    };
    const named = new NamedFiles(this.#clusterId, partitions);
    await this.#target.visitPointFiles((present) =>
      processInParallel(present, filesInFlight, async ({ key }) => {
        const one = named.atEndOf(key);
        if (one === undefined || !isMissing(one) || this.#originFile(one).ownKey(nonceOf(key)) !== key)
          return;
        if (await this.#keepIfIntact(key, one.file)) onArrived(one, key);
      }),
    );
    const { budget } = this.#own.ports.timers;
    await processInParallel(filesOf(partitions), filesInFlight, async (one) => {
      if (budget.isSpent()) await budget.nextSlice();
      if (!isMissing(one)) return;
      const file = this.#originFile(one);
      const key = await this.#copy(file);
      if (key === undefined) throw damagedPointFile(file.key, nameIn(image, one.saved));
      onArrived(one, key);
    });
    const lists: PointFileList[] = [];
    for (const [{ files }, own] of nonces) lists.push(await this.#target.inSlices(withNonces(files, own)));
    return lists;
  }

  /** Resolves to the offsets that have arrived. */
  async #transferObjects(): Promise<Map<SavedLog, ValidOffsets[]>> {
    const { point, chosen } = this.#draft;
    const bucket = this.#origin.savedRecordsOf(chosen.clusterId);
    const found = new Map<SavedLog, ValidObject[]>(point.partitions.map((saved) => [saved, []]));
    await processInParallel(
      point.partitions,
      listingsInFlight,
      async (saved) => void found.set(saved, await validObjects(bucket, saved)),
    );
    this.#report('objects', [...found.values()].flat().map(sizeOf));
    const arrived = new Map<SavedLog, ValidOffsets[]>();
    await processInParallel(found, filesInFlight, async ([saved, entries]) => {
      const runs: ValidOffsets[] = [];
      const page: ValidObject[] = [];
      for await (const valid of singleObjects(bucket, saved, entries)) {
        page.push(valid);
        if (page.length === objectsPerPage) runs.push(...(await this.#transferPage(saved, page.splice(0))));
      }
      if (page.length > 0) runs.push(...(await this.#transferPage(saved, page)));
      const inObjects = runs.map(({ from, end }) => ({ from, end: Math.min(end, saved.filesOffset) }));
      arrived.set(
        saved,
        inObjects.sort((left, right) => left.from - right.from),
      );
    });
    return arrived;
  }

  async #transferPage(saved: SavedLog, page: readonly ValidObject[]): Promise<ValidOffsets[]> {
    const prefix = partitionPrefix(this.#clusterId, saved.topicId, saved.index);
    const ends = page.map(({ object }) => object.endOffset);
    const listed = await objectsBetween(this.#own, prefix, {
      from: Math.min(...ends) - 1,
      end: Math.max(...ends),
    });
    const present = Map.groupBy(listed, ({ key }) => withoutNonce(key));
    // `twins` are uploads of the same bytes, so one is enough.
    const transfer = async (twins: readonly ValidObject[]): Promise<boolean> => {
      const { object } = twins[0]!;
      const ownKey = (nonce: number): string => objectKey(prefix, objectWithNonce(object, nonce));
      const file = { bytes: sizeOf(twins[0]!), crc: object.crc, ownKey };
      for (const { key } of present.get(withoutNonce(ownKey(0))) ?? [])
        if (await this.#keepIfIntact(key, file)) return true;
      for (const twin of twins)
        if ((await this.#copy({ ...file, key: twin.object.key })) !== undefined) return true;
      return false;
    };
    const arrived: ValidObject['object'][] = [];
    const distinct = Map.groupBy(page, ({ object }) => withoutNonce(object.key)).values();
    await processInParallel(distinct, filesInFlight, async (twins) => {
      if (await transfer(twins)) arrived.push(twins[0]!.object);
      this.#onTransferred(twins.length * sizeOf(twins[0]!));
    });
    return runsOf(arrived, saved.epochs as EpochStart[], saved.startOffset);
  }

  #withMemory<T>(bytes: number, work: () => Promise<T>): Promise<T> {
    return this.#all.run(() => (bytes > largeBytes ? this.#large.run(work) : work()));
  }

  /** A file that an earlier attempt has written may have wrong bytes. It is then deleted. */
  #keepIfIntact(key: string, { bytes, crc }: Pick<OriginFile, 'bytes' | 'crc'>): Promise<boolean> {
    return this.#withMemory(bytes, async () => {
      if ((await this.#target.readFile(key, bytes, crc)) !== undefined) return true;
      await this.#target.delete(key);
      return false;
    });
  }

  /** Resolves to the verified key in the clone, or to undefined if the origin no longer has the file intact. */
  #copy({ key, bytes, crc, ownKey }: OriginFile): Promise<string | undefined> {
    const { chosen, writer } = this.#draft;
    const first = firstNonceAt(writer.sinceMs);
    return this.#withMemory(bytes, async () => {
      const content = await this.#origin.pointsOf(chosen.clusterId).readFile(key, bytes, crc);
      return content && this.#target.writeFile((attempt) => ownKey(first + attempt), content, crc);
    });
  }
}
