// Announces expired segments to the group coordinators, oldest first. Segments that had to be deleted before are announced as soon as all
// coordinators are back. A restart of this broker forgets them, so each one is also logged.
//
// See `docs/internals/protection.md#retention`.

import { assert } from '../../../common/base/assert.ts';
import type { Loop } from '../../../common/flow/tasks.ts';
import type { AnnounceChangesRequestExpiry as Expiry } from '../../../common/protocol/generated/announce-changes.ts';
import { announce, type AnnounceResult, expiriesMax } from './announcements.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import type { AnnouncementOutcome } from './rules/expiry-rules.ts';

const overdueMs = 3_600_000;
/** Shorter than the time until a consumer has rejoined its group and commits. */
const retryMs = 1_000;
const deletedMax = 100_000;

export class ExpiryAnnouncer {
  readonly #dependencies: ReaderDependencies;
  /** The segments that were deleted without an announcement, and still need one. */
  readonly #deleted = new Set<Expiry>();
  #failingSinceMs: number | undefined;
  readonly #retries: Loop;

  constructor(dependencies: ReaderDependencies) {
    this.#dependencies = dependencies;
    this.#retries = dependencies.tasks.repeat(Infinity, async () => {
      await this.announce([]);
      return this.#deleted.size === 0 ? Infinity : retryMs;
    });
  }

  async announce(expiries: readonly Expiry[]): Promise<AnnouncementOutcome> {
    const { clock, logger } = this.#dependencies;
    const result = await this.#send(expiries);
    if (result.kind === 'stored') {
      this.#failingSinceMs = undefined;
      return 'stored';
    }
    if (this.#failingSinceMs === undefined)
      logger.warn('retention waits for a group coordinator', { reason: result.reason });
    this.#failingSinceMs ??= clock.monotonic();
    return clock.monotonic() - this.#failingSinceMs < overdueMs ? 'failed' : 'overdue';
  }

  announceLater(expiries: readonly Expiry[]): void {
    for (const expiry of expiries) {
      const { topicId, partition, startOffset, endOffset } = expiry;
      this.#dependencies.logger.warn('records are deleted before all groups know it', {
        topicId,
        partition,
        startOffset,
        endOffset,
      });
      if (this.#deleted.size < deletedMax) this.#deleted.add(expiry);
    }
    if (this.#deleted.size > 0) this.#retries.wake(retryMs);
  }

  async #send(due: readonly Expiry[]): Promise<AnnounceResult> {
    if (due.length + this.#deleted.size === 0) return { kind: 'stored' };
    const deleted = [...this.#deleted];
    // This also tests the coordinators. If one is away, the due records stay, and the others must not count them as lost.
    const result = await this.#sendAll(deleted);
    if (result.kind === 'unavailable') return result;
    for (const expiry of deleted) this.#deleted.delete(expiry);
    // Only a pass of retention has due segments or adds deleted ones, and passes do not overlap.
    assert(due.length === 0 || this.#deleted.size === 0, 'older losses are announced before newer ones');
    return this.#sendAll(due);
  }

  /** Sends at least one request. */
  async #sendAll(all: readonly Expiry[]): Promise<AnnounceResult> {
    const result = await announce(this.#dependencies, { growths: [], expiries: all.slice(0, expiriesMax) });
    if (result.kind === 'unavailable' || all.length <= expiriesMax) return result;
    return this.#sendAll(all.slice(expiriesMax));
  }
}
