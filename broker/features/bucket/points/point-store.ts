// Reads and writes the restore points of one cluster, and their point files. Everything that is read is checked, and everything that is written
// is verified. All calls reject with ObjectStoreError.
//
// A server that ignores checksums may store wrong bytes, and a put that has timed out may take effect much later. It would replace a
// verified file of its key. So each put of a point file has its own key on such a server, and `write` tells if a point can still be replaced.
//
// A `ListedPoint` has only the facts that a listing gives, such as the id and the time. `read` downloads the
// content.

import { withinBudget } from '../../../../common/flow/within-budget.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import { ObjectStoreError, type ListedObject } from '../../../../common/port/object-store.ts';
import type { Random } from '../../../../common/port/random.ts';
import { joinCrc32c } from '../../../../common/base/hash/crc32c-join.ts';
import type { SavedPartitionFile } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { ProtocolError } from '../../../../common/protocol/protocol-error.ts';
import {
  failedPartitionsOf,
  isOneCut,
  type RestorePoint,
  checksumBytes,
  withMetadata,
  writePoint,
} from '../rules/point-format.ts';
import {
  pointFilesPrefix,
  pointFileKey,
  inSubfolder,
  type ListedPoint,
  ownerOfPoint,
  parsePointKey,
  pointId,
  pointKey,
  pointsPrefix,
  writerOfPointFile,
} from '../rules/point-key.ts';
import type { RemoteObject } from '../rules/object-key.ts';
import { type ListedTerm, parseTermKey } from '../rules/term.ts';
import type { BucketCalls } from '../bucket-calls.ts';
import { downloadIntact } from '../intact-download.ts';
import { type SavedLog, copyOfPage, type KeepPage } from '../rules/points/saved-log-format.ts';
import type { Steps } from '../../../../common/protocol/steps/steps.ts';
import type { TurnBudget } from '../../../../common/port/turn-budget.ts';
import { downloadPoint } from './point-download.ts';

export interface PointStoreOptions {
  readonly calls: BucketCalls;
  readonly crc32c: Crc32c;
  readonly budget: TurnBudget;
  readonly random: Pick<Random, 'uint32'>;
  readonly clusterId: string;
  /** Repeats a call that has failed. */
  readonly retry: <T>(work: () => Promise<T>) => Promise<T>;
  /** True if the server verifies checksums. Otherwise each upload is read back. */
  readonly checksChecksums: () => boolean;
}

export interface WrittenPoint extends ListedPoint {
  /** True if a put without a response may still replace the point by wrong bytes. */
  readonly mayBeReplaced: boolean;
}

type PartitionName = Pick<SavedLog, 'topicId' | 'index'>;

/** Limits the memory for one download, because the bucket may have objects that no broker has written. */
const objectBytesMax = 1 << 30;

const pieceBytes = 1 << 20;
/** One request for a point, or for an upload that is read back. */
const largePieceBytes = 4 << 20;
/** The client of S3 parses a page in one step. For 1,000 keys, that takes about 35 ms. */
const keysPerPage = 500;
const keysPerStep = 100;

export class PointStore {
  readonly clusterId: string;
  readonly #options: PointStoreOptions;
  /** The first subfolder of this process. Some servers never remove an empty folder, so a put does not draw its own. */
  #firstFolder: number | undefined;
  /** The keys that puts have used for the point files of the newest point. */
  #used = { pointId: '', keys: new Set<string>() };

  constructor(options: PointStoreOptions) {
    this.#options = options;
    this.clusterId = options.clusterId;
  }

  /** Lists the points, oldest first. With `fromId`, it lists only that point and later ones. */
  async list(fromId = ''): Promise<ListedPoint[]> {
    return (await this.listWithTerms(fromId)).points;
  }

  /** The same request also lists all terms, oldest first. */
  async listWithTerms(fromId: string): Promise<{ points: ListedPoint[]; terms: ListedTerm[] }> {
    const prefix = pointsPrefix(this.clusterId);
    const sizes = [...(await this.#sizes(prefix, prefix + fromId))];
    return {
      points: sizes.flatMap(([key, bytes]) => parsePointKey(this.clusterId, key, bytes) ?? []),
      terms: sizes.flatMap(([key]) => parseTermKey(this.clusterId, key) ?? []),
    };
  }

  /** Runs long work on points within the budget. It may pause before the first step, because callers run many short works in a row. */
  inSlices<Result>(steps: Steps<Result>): Promise<Result> {
    const { budget } = this.#options;
    const run = (): Promise<Result> => withinBudget(steps, budget);
    return budget.isSpent() ? budget.nextSlice().then(run) : run();
  }

  /** Passes all point files to `visit`, or those of one topic, a few at a time. After a failed request, it begins again. */
  async visitPointFiles(
    visit: (objects: readonly ListedObject[]) => void | Promise<void>,
    topicId?: string,
  ): Promise<void> {
    const { calls, retry, budget } = this.#options;
    const prefix = pointFilesPrefix(this.clusterId) + (topicId === undefined ? '' : `${topicId}/`);
    const failure = await retry(async () => {
      for await (const { objects } of calls.pages({ prefix, startAfter: prefix, keysMax: keysPerPage }))
        for (let at = 0; at < objects.length; at += keysPerStep) {
          if (budget.isSpent()) await budget.nextSlice();
          try {
            await visit(objects.slice(at, at + keysPerStep));
          } catch (error) {
            // The requests of `visit` have had their own retries.
            return { error };
          }
        }
      return undefined;
    });
    if (failure !== undefined) throw failure.error;
  }

  #sizes(prefix: string, startAfter: string): Promise<Map<string, number>> {
    return this.#options.retry(async () => {
      const sizes = new Map<string, number>();
      for await (const { objects } of this.#options.calls.pages({ prefix, startAfter }))
        for (const { key, bytes } of objects) sizes.set(key, bytes);
      return sizes;
    });
  }

  /**
   * Resolves to undefined if the point is missing or damaged. An intact point that this release cannot decode is an
   * error, because a newer release has written it.
   */
  async read({ key, bytes }: ListedPoint, keep: KeepPage = copyOfPage): Promise<RestorePoint | undefined> {
    if (bytes <= checksumBytes || bytes > objectBytesMax) return undefined;
    const get = (position: number, into: Uint8Array): Promise<boolean> => this.#get(key, position, into);
    const order = { ...this.#options, bytes, pieceBytes: largePieceBytes, get, keep };
    try {
      const point = await downloadIntact(key, () => downloadPoint(order));
      return point && (await this.inSlices(withMetadata(point)));
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      throw new ObjectStoreError('other', `a newer release has written ${key}: ${error.message}`);
    }
  }

  /** Like `read`, but only the partitions of `topicId` have their files. Without it, none has. */
  readPartly(listed: ListedPoint, topicId?: string): Promise<RestorePoint | undefined> {
    return this.read(listed, (page, id) => (id === topicId ? copyOfPage(page) : undefined));
  }

  /** Resolves to undefined if the point file is missing or damaged. */
  readPointFile(partition: PartitionName, pointFile: SavedPartitionFile): Promise<Uint8Array | undefined> {
    return this.readFile(pointFileKey(this.clusterId, partition, pointFile), pointFile.bytes, pointFile.crc);
  }

  /** Reads a whole object or point file. Resolves to undefined if it is missing or damaged. */
  readFile(key: string, bytes: number, crc: number): Promise<Uint8Array | undefined> {
    return this.download(key, [0, bytes], (content) =>
      this.#options.crc32c(content, 0, content.length) === crc ? content : undefined,
    );
  }

  /** Stores a file of another cluster unchanged, for a clone. Each attempt has its own key. Resolves to the verified one. */
  async writeFile(keyOf: (attempt: number) => string, content: Uint8Array, crc: number): Promise<string> {
    const keys: string[] = [];
    await this.#options.retry(() => {
      keys.push(keyOf(keys.length));
      return this.#put(keys.at(-1)!, [content], { bytes: content.length, crc });
    });
    // A restarted clone may find a failed point file intact, and name it in its plan. A late deletion would then destroy it, so it is
    // left to the pruning of points. Nothing names the key of an object.
    for (const failed of keys.slice(0, -1))
      if (writerOfPointFile(failed) === undefined) await this.delete(failed);
    return keys.at(-1)!;
  }

  /**
   * Downloads a range of bytes and decodes it. `decode` returns undefined for wrong bytes. Resolves to undefined if the
   * range is missing or damaged (`intact-download.ts`).
   */
  async download<T>(
    key: string,
    [position, bytes]: readonly [number, number],
    decode: (content: Uint8Array) => T | undefined,
  ): Promise<T | undefined> {
    if (bytes === 0 || bytes > objectBytesMax) return undefined;
    const content = new Uint8Array(bytes);
    const { crc32c } = this.#options;
    return downloadIntact<T | undefined>(key, async () => {
      const exists = await this.#get(key, position, content);
      if (!exists) return { kind: 'done', value: undefined };
      const value = decode(content);
      if (value !== undefined) return { kind: 'done', value };
      return { kind: 'wrong-bytes', checksum: crc32c(content, 0, bytes) };
    });
  }

  /** Resolves to false if the range is missing. */
  #get(key: string, position: number, into: Uint8Array): Promise<boolean> {
    return this.#options.retry(async () => {
      try {
        await this.#options.calls.get(key, position, into);
        return true;
      } catch (error) {
        if (error instanceof ObjectStoreError && (error.code === 'not-found' || error.code === 'short'))
          return false;
        throw error;
      }
    });
  }

  /** Reads a whole object in pieces. Resolves to false if it is missing or damaged. */
  async isIntact({ key, dataBytes, trailerBytes, crc }: RemoteObject): Promise<boolean> {
    const { crc32c } = this.#options;
    const total = dataBytes + trailerBytes;
    const isIntact = await downloadIntact<boolean>(key, async () => {
      let checksum = 0;
      for (let at = 0; at < total; at += pieceBytes) {
        const length = Math.min(pieceBytes, total - at);
        const piece = await this.download(key, [at, length], (bytes) => crc32c(bytes, 0, length));
        if (piece === undefined) return { kind: 'done', value: false };
        checksum = joinCrc32c(checksum, piece, length);
      }
      return checksum === crc ? { kind: 'done', value: true } : { kind: 'wrong-bytes', checksum };
    });
    return isIntact === true;
  }

  async write(id: string, point: RestorePoint, padding = 0): Promise<WrittenPoint> {
    const { parts, ...sum } = await this.inSlices(writePoint(point, this.#options.crc32c));
    // No release could read it, and it would replace the points that can be read.
    if (sum.bytes > objectBytesMax)
      throw new ObjectStoreError('other', 'the restore point names too many copies; tier the largest topics');
    const failedPartitions = failedPartitionsOf(point).length;
    const facts = { id, timeMs: point.timeMs, failedPartitions, isCut: isOneCut(point) };
    const key = pointKey(this.clusterId, facts, padding);
    let mayBeReplaced = false;
    const onUnanswered = (): void => void (mayBeReplaced ||= !this.#options.checksChecksums());
    await this.#options.retry(() => this.#put(key, parts, sum, onUnanswered));
    return { ...parsePointKey(this.clusterId, key, sum.bytes)!, mayBeReplaced };
  }

  /** Writes the first point of a new owner, such as the plan of a restore. If a late put may replace it, it moves to the next number. */
  async writePlan(firstId: string, plan: RestorePoint): Promise<ListedPoint> {
    let written = await this.write(firstId, plan);
    while (written.mayBeReplaced) {
      const unsafe = written;
      written = await this.write(pointId(ownerOfPoint(unsafe), unsafe.number + 1), plan);
      await this.delete(unsafe.key);
    }
    return written;
  }

  /** Uploads nothing if the file `earlier` has the same place and content. */
  async writePointFile(
    partition: PartitionName,
    place: Omit<SavedPartitionFile, 'bytes' | 'crc'>,
    parts: readonly Uint8Array[],
    earlier: SavedPartitionFile | undefined,
  ): Promise<SavedPartitionFile> {
    const { retry, checksChecksums } = this.#options;
    const plain = { ...place, ...this.#sum(parts) };
    const fields = ['baseOffset', 'endOffset', 'leaderEpoch', 'bytes', 'crc'] as const;
    if (earlier !== undefined && fields.every((name) => earlier[name] === plain[name])) return earlier;
    return retry(async () => {
      const pointFile = checksChecksums() ? plain : this.#withUnusedKey(partition, plain);
      await this.#put(pointFileKey(this.clusterId, partition, pointFile), parts, pointFile);
      return pointFile;
    });
  }

  #withUnusedKey(partition: PartitionName, plain: SavedPartitionFile): SavedPartitionFile {
    if (plain.pointId > this.#used.pointId) this.#used = { pointId: plain.pointId, keys: new Set() };
    this.#firstFolder ??= this.#options.random.uint32();
    for (let folder = this.#firstFolder; ; folder++) {
      const pointFile = inSubfolder(plain, folder);
      const key = pointFileKey(this.clusterId, partition, pointFile);
      if (this.#used.keys.has(key)) continue;
      this.#used.keys.add(key);
      return pointFile;
    }
  }

  #sum(parts: readonly Uint8Array[]): { bytes: number; crc: number } {
    const sum = { bytes: 0, crc: 0 };
    for (const part of parts) {
      sum.crc = joinCrc32c(sum.crc, this.#options.crc32c(part, 0, part.length), part.length);
      sum.bytes += part.length;
    }
    return sum;
  }

  /** Makes one attempt. `onUnanswered` is called if the put has failed, but may still take effect. */
  async #put(
    key: string,
    parts: readonly Uint8Array[],
    { bytes, crc }: { bytes: number; crc: number },
    onUnanswered?: () => void,
  ): Promise<void> {
    const { calls, crc32c, checksChecksums } = this.#options;
    try {
      await calls.put(key, parts, crc);
    } catch (error) {
      if (error instanceof ObjectStoreError && error.code === 'unavailable') onUnanswered?.();
      throw error;
    }
    if (checksChecksums()) return;
    const buffer = new Uint8Array(Math.min(bytes, largePieceBytes));
    let stored = 0;
    for (let at = 0; at < bytes; at += buffer.length) {
      const piece = buffer.subarray(0, bytes - at);
      await calls.get(key, at, piece);
      stored = joinCrc32c(stored, crc32c(piece, 0, piece.length), piece.length);
    }
    if (stored !== crc)
      throw new ObjectStoreError('checksum', 'the bucket has stored other bytes than it has got');
  }

  /** Deletes a point or a point file. */
  delete(key: string): Promise<void> {
    return this.#options.retry(() => this.#options.calls.delete(key, 'other-point'));
  }
}
