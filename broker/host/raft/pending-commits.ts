// Batches that the leader has written and that are not committed yet.

import type { Offset } from '../../../common/base/brand.ts';
import type { Leadership } from '../../core/raft/leadership.ts';
import { MetadataLogError } from '../metadata-log/metadata-log-error.ts';

interface PendingCommit {
  readonly leadership: Leadership;
  readonly endOffset: Offset;
  readonly resolve: () => void;
  readonly reject: (error: MetadataLogError) => void;
}

export class PendingCommits {
  #commits: PendingCommit[] = [];
  readonly #appends = new Map<() => void, Leadership>();

  /** Resolves when `append` or the leadership has ended. The callers of a former leader must not wait for its disk. */
  whileLeading(leadership: Leadership, append: Promise<unknown>): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    this.#appends.set(resolve, leadership);
    append.finally(() => this.#appends.delete(resolve)).then(() => resolve(), reject);
    return promise;
  }

  /** Call it when the batch is in the log. Rejects with MetadataLogError `leadership-lost`. */
  add(leadership: Leadership, endOffset: Offset): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    // The caller first waits for the disk.
    promise.catch(() => undefined);
    this.#commits.push({ leadership, endOffset, resolve, reject });
    return promise;
  }

  /** Call it after each event. A leader that commits its own removal resigns in the same event. */
  settle(highWatermark: Offset | undefined, leadership: Leadership | undefined): void {
    for (const [end, own] of this.#appends) if (own !== leadership) end();
    if (this.#commits.length === 0) return;
    this.#commits = this.#commits.filter((commit) => {
      if ((highWatermark ?? 0) >= commit.endOffset) commit.resolve();
      else if (commit.leadership === leadership) return true;
      else commit.reject(new MetadataLogError('leadership-lost', 'another node leads now'));
      return false;
    });
  }

  rejectAll(): void {
    for (const { reject } of this.#commits.splice(0))
      reject(new MetadataLogError('leadership-lost', 'this node stops'));
  }
}
