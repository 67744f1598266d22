// All requests of a broker to its bucket go through this class, which counts them for metrics. It also has the retries
// and pauses, so that `close` can end all requests and all waits at once.

import { assert } from '../../../common/base/assert.ts';
import { backoffMs } from '../../../common/base/backoff.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import {
  type ObjectPage,
  type ObjectQuery,
  type ObjectStore,
  ObjectStoreError,
} from '../../../common/port/object-store.ts';
import { keyBefore, parseObjectKey, type RemoteObject } from './rules/object-key.ts';
import { type DestroyingReason, keepsRecords } from '../../core/removal/reasons.ts';
import { listingLimits } from './rules/listing-limits.ts';
import type { BrokerPorts } from '../../ports.ts';

type Operation = 'put' | 'get' | 'list' | 'delete';

export interface ListedRemoteObject extends RemoteObject {
  /** False if the listed size of the object differs from the size in its key. */
  readonly isWhole: boolean;
}

/** Connects the calls of a running broker with its checks (`bucket-link.ts`). A restore has none. */
export interface BucketHooks {
  /** Each put and delete waits for this hook. It rejects if this cluster does not own the objects in the bucket. */
  readonly beforeChange: (key: string) => Promise<void>;
  /** Called for each failed request. */
  readonly onFailure: (error: ObjectStoreError) => void;
}

const objectsPerStep = 100;
const backOffMsMin = 200;
/** Google Cloud Storage and Cloudflare R2 allow one change of a key in a second, and throttle further ones. */
const throttledPauseMsMin = 1_100;

const objectsIn = ({ objects }: ObjectPage, prefix: string): ListedRemoteObject[] =>
  objects.flatMap(({ key, bytes }) => {
    const object = parseObjectKey(prefix, key);
    return object === undefined
      ? []
      : [{ ...object, isWhole: bytes === object.dataBytes + object.trailerBytes }];
  });

export class BucketCalls {
  readonly requests: Record<Operation, number> = { put: 0, get: 0, list: 0, delete: 0 };
  /** The number of failed requests. A key is the operation and the error code, such as `put denied`. */
  readonly errors: Map<string, number> = new Map();
  readonly bytes: Record<'upload' | 'download', number> = { upload: 0, download: 0 };
  /** A put that seemed to fail may still create its object. So a leader that sees this count rise lists again later. */
  failedPuts = 0;
  /** They are cancelled when the calls are closed. */
  readonly tasks: Tasks;
  readonly #store: ObjectStore;
  readonly #ports: Pick<BrokerPorts, 'timers' | 'random'>;
  readonly #hooks: BucketHooks | undefined;

  constructor(
    store: ObjectStore,
    ports: Pick<BrokerPorts, 'timers' | 'random'>,
    tasks: Tasks,
    hooks?: BucketHooks,
  ) {
    this.#store = store;
    this.#ports = ports;
    this.tasks = tasks;
    this.#hooks = hooks;
  }

  get isClosed(): boolean {
    return this.tasks.isStopped;
  }

  /**
   * A *probe* (`isProbe`) has a wrong checksum on purpose, to find out if the server verifies checksums. An error is
   * then expected, and is not counted.
   */
  async put(key: string, parts: readonly Uint8Array[], crc: number, isProbe = false): Promise<void> {
    await this.#hooks?.beforeChange(key);
    await this.#call('put', () => this.#store.put(key, parts, crc), isProbe);
    for (const { length } of parts) this.bytes.upload += length;
  }

  async get(key: string, position: number, into: Uint8Array): Promise<void> {
    await this.#call('get', () => this.#store.get(key, position, into));
    this.bytes.download += into.length;
  }

  /** Deletes an object, a restore point or a point file. A reason that keeps records allows no deletion: its caller writes a note instead. */
  delete(key: string, reason: DestroyingReason): Promise<void> {
    assert(!keepsRecords(reason), 'the bucket loses records only for a reason that destroys them');
    return this.deleteNote(key);
  }

  /** Deletes a file without records: an invalidation, a term, a heartbeat, or a test object. */
  async deleteNote(key: string): Promise<void> {
    await this.#hooks?.beforeChange(key);
    return this.#call('delete', () => this.#store.delete(key));
  }

  async *pages(query: ObjectQuery): AsyncGenerator<ObjectPage> {
    let page: string | undefined;
    do {
      const asked = page === undefined ? query : { ...query, page };
      // Later pages are retried here, so that one failed page does not restart a long listing.
      const listed = await this.retry(page === undefined ? 1 : 4, () =>
        this.#call('list', () => this.#store.list(asked)),
      );
      yield listed;
      page = listed.next;
    } while (page !== undefined);
  }

  /** Only for a prefix with few keys. */
  async keys(prefix: string, startAfter = ''): Promise<string[]> {
    const keys: string[] = [];
    for await (const { objects } of this.pages({ prefix, startAfter }))
      keys.push(...objects.map(({ key }) => key));
    return keys;
  }

  /** Lists the objects of a partition that end after `offset`, page by page. Keys of another form are left out. */
  async *objects(prefix: string, offset: number, keysMax: number): AsyncGenerator<ListedRemoteObject[]> {
    for await (const page of this.pages({ prefix, startAfter: keyBefore(prefix, offset), keysMax }))
      yield objectsIn(page, prefix);
  }

  /** Like `objects`, for a listing of any length. It yields small parts of the pages, and pauses by the budget. */
  async *objectsInSteps(
    prefix: string,
    offset: number,
    betweenPages?: () => Promise<void>,
  ): AsyncGenerator<ListedRemoteObject[]> {
    const { budget } = this.#ports.timers;
    const query = { prefix, startAfter: keyBefore(prefix, offset), keysMax: listingLimits.pageKeys };
    for await (const listed of this.pages(query)) {
      const page = objectsIn(listed, prefix);
      for (let at = 0; at < page.length; at += objectsPerStep) {
        if (page.length > objectsPerStep && budget.isSpent()) await budget.nextSlice();
        yield page.slice(at, at + objectsPerStep);
      }
      if (listed.next !== undefined) await betweenPages?.();
    }
  }

  async #call<T>(operation: Operation, send: () => Promise<T>, mayFail = false): Promise<T> {
    this.requests[operation]++;
    try {
      return await send();
    } catch (error) {
      if (error instanceof ObjectStoreError && !mayFail && !this.isClosed) {
        const kind = `${operation} ${error.code}`;
        this.errors.set(kind, (this.errors.get(kind) ?? 0) + 1);
        if (operation === 'put') this.failedPuts++;
        this.#hooks?.onFailure(error);
      }
      throw error;
    }
  }

  /** Repeats `work` after an ObjectStoreError, with back-off. Rejects with the error of the last attempt. */
  async retry<T>(attempts: number, work: () => Promise<T>): Promise<T> {
    for (let failures = 0; ; failures++) {
      try {
        return await work();
      } catch (error) {
        if (!(error instanceof ObjectStoreError) || failures + 1 >= attempts || this.isClosed) throw error;
        await this.pause((error.code === 'throttled' ? throttledPauseMsMin : 0) + this.backOffMs(failures));
      }
    }
  }

  /** The back-off doubles with each earlier failure, up to `msMax`. Jitter shortens it by up to half. */
  backOffMs(failures: number, msMax = 15_000): number {
    return backoffMs(failures, backOffMsMin, msMax) * (1 - this.#ports.random.uint32() / 2 ** 33);
  }

  /** Resolves after `ms`, or as soon as `close` is called. */
  async pause(ms: number): Promise<void> {
    await this.tasks.sleep(Math.ceil(ms));
  }

  close(): void {
    this.tasks.cancel();
    this.#store.close();
  }
}
