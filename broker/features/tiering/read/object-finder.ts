// Finds the valid object that has a given offset of one log, and downloads its trailer. One listing that begins at the
// offset is enough, so followers need no summary of the objects. A failed read is retried, with another object if there
// is one. An object counts as missing or damaged only after these retries.
//
// `log.isRemote` is true below the local start. See `docs/internals/object-storage.md#decisions`.

import { ObjectStoreError } from '../../../../common/port/object-store.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import { decodeTrailer, type ObjectTrailer } from '../../bucket/rules/object-format.ts';
import type { RemoteObject } from '../../bucket/rules/object-key.ts';
import { type ValidOffsets, validOffsets } from '../../bucket/rules/valid-offsets.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import { RemoteReadError } from '../../../log/read/read-result.ts';
import type { BucketCalls } from '../../bucket/bucket-calls.ts';
import type { ObjectDamages } from '../object-damages.ts';

export interface ObjectFinderOptions {
  readonly calls: BucketCalls;
  readonly crc32c: Crc32c;
  readonly log: PartitionLog;
  readonly prefix: string;
  /** The objects of this log that earlier reads have found missing or damaged. */
  readonly damages: ObjectDamages;
}

/** An object, and those of its valid offsets that are below the local start. */
export interface FoundObject extends ValidOffsets {
  readonly object: RemoteObject;
}

export const wrongBytes = (): ObjectStoreError =>
  new ObjectStoreError('checksum', 'a checksum does not match');

const attempts = 4;
const pageKeys = 100;
const objectsKept = 2 * pageKeys;
const trailersKept = 3;

export class ObjectFinder {
  readonly #options: ObjectFinderOptions;
  /** A cache of the last listed pages. */
  #objects: readonly RemoteObject[] = [];
  /** A cache of the last trailers, by the key of their object. */
  readonly #trailers = new Map<string, Promise<ObjectTrailer>>();

  constructor(options: ObjectFinderOptions) {
    this.#options = options;
  }

  /**
   * Calls `work` with the object that has `offset`, and retries if `work` rejects with ObjectStoreError. Resolves to
   * undefined if the offset is no longer read from the bucket. Rejects with RemoteReadError.
   */
  async withObject<T>(offset: number, work: (found: FoundObject) => Promise<T>): Promise<T | undefined> {
    const { calls, log } = this.#options;
    // A suspect is an object that was missing, too short or corrupt in an attempt of this call.
    const suspects = new Set<string>();
    const isNeeded = (): boolean => !log.closed && offset >= log.logStartOffset && log.isRemote(offset);
    for (let failures = 0; isNeeded(); failures++) {
      let key: string | undefined;
      try {
        const found = await this.#find(offset, suspects);
        key = found.object.key;
        return await work(found);
      } catch (error) {
        if (!(error instanceof ObjectStoreError)) throw error;
        const isDamage = error.code === 'not-found' || error.code === 'short' || error.code === 'checksum';
        if (isDamage) this.#objects = [];
        // Failed uploads may have left any number of damaged objects beside the right one. So a newly suspected object
        // never ends the retries.
        const isNewSuspect = isDamage && key !== undefined && !suspects.has(key);
        if (isNewSuspect) suspects.add(key!);
        if (((failures + 1 >= attempts && !isNewSuspect) || calls.isClosed) && isNeeded()) {
          const message = `offset ${offset} of ${log.name}, in ${key ?? 'the bucket'}: ${error.message}`;
          if (isDamage) this.#options.damages.onFailed(offset, key, message);
          throw new RemoteReadError(message);
        }
      }
      await calls.pause(calls.backOffMs(Math.min(failures, attempts - 1)));
    }
    return undefined;
  }

  /**
   * Prefers an object that is neither suspected nor known as damaged. Objects may overlap, so the search may have to
   * pass any number of others.
   */
  async #find(offset: number, suspects: ReadonlySet<string>): Promise<FoundObject> {
    const { calls, log, prefix, damages } = this.#options;
    let lastResort: FoundObject | undefined;
    const among = (objects: readonly RemoteObject[]): FoundObject | undefined => {
      for (const object of objects) {
        if (offset < object.baseOffset || offset >= object.endOffset) continue;
        const valid = validOffsets(object, log.epochs.starts, log.logStartOffset);
        const end = Math.min(valid?.end ?? 0, log.localStartOffset);
        if (valid === undefined || offset < valid.from || offset >= end) continue;
        lastResort = { object, from: valid.from, end };
        if (!suspects.has(object.key) && !damages.has(object.key)) return lastResort;
      }
      return undefined;
    };
    const known = among(this.#objects);
    if (known !== undefined) return known;
    for await (const page of calls.objects(prefix, offset, pageKeys)) {
      const found = among(page);
      if (found === undefined) continue;
      this.#objects = [...page, ...this.#objects].slice(0, objectsKept);
      return found;
    }
    if (lastResort === undefined) throw new ObjectStoreError('not-found', 'no object has it');
    return lastResort;
  }

  /** Rejects with ObjectStoreError. */
  trailerOf(object: RemoteObject): Promise<ObjectTrailer> {
    const trailers = this.#trailers;
    let trailer = trailers.get(object.key);
    if (trailer === undefined) {
      if (trailers.size >= trailersKept) trailers.delete(trailers.keys().next().value!);
      trailer = this.#download(object);
      trailers.set(object.key, trailer);
      trailer.catch(() => trailers.delete(object.key));
    }
    return trailer;
  }

  async #download(object: RemoteObject): Promise<ObjectTrailer> {
    const bytes = new Uint8Array(object.trailerBytes);
    await this.#options.calls.get(object.key, object.dataBytes, bytes);
    const trailer = decodeTrailer(bytes, object, this.#options.crc32c);
    if (trailer === undefined) throw wrongBytes();
    return trailer;
  }
}
