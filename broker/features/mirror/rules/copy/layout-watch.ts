// Decides whether the copy of one partition may use an answer of the source cluster, with regard to folds and order barriers there.
//
// - The copy waits until the metadata has the layout of the answer. Otherwise a failover could open a closed partition whose keys have
//   newer records in the target, and consumers could get the records of a key out of order.
// - A closed partition of a compacted topic does not follow its source's start, because the copy of its target may still lack the keys.
//   The controller empties it (`broker/features/mirror/rules/sync/layout-plan.ts`).
//
// See `docs/internals/mirror.md#folds-and-order-barriers-of-the-source`.

import type { FetchResponsePartition } from '../../../../../common/protocol/generated/fetch.ts';
import { layoutIn, type LayoutVersion } from '../../../../../common/protocol/mirror/copy-fetch.ts';
import type { MirrorProblem } from '../../../../../common/protocol/mirror/mirror-problem.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import { closes } from '../../../../core/metadata/feature-records/fold.ts';

/** Both objects are live: each read gives the present value. */
interface WatchedTopic {
  readonly name: string;
  readonly image: { readonly mirror?: TopicMirror | undefined };
  readonly config: { readonly cleanupPolicy: readonly string[] };
}

interface WatchedLeader {
  readonly partition: number;
  readonly stored: { readonly log: { readonly logStartOffset: number } };
}

/** A partition whose answer was not used is fetched again after this time. */
const pauseMs = 1_000;
const reportWaitMs = 10_000;

export class LayoutWatch {
  /** False while the active controller is of a release that stores no layout. The copy would wait for ever. */
  isStored = true;
  readonly #topic: WatchedTopic;
  readonly #leader: WatchedLeader;
  readonly #hasBegun: () => boolean;
  #awaited: { readonly version: LayoutVersion; readonly since: number } | undefined;
  #pausedUntil = 0;
  /** The highest start of the source partition that was checked for a fold. Only a higher start needs another question. */
  #explainedStart = 0;

  /** `hasBegun` is true once the copy has reached the source's start. */
  constructor(topic: WatchedTopic, leader: WatchedLeader, hasBegun: () => boolean) {
    this.#topic = topic;
    this.#leader = leader;
    this.#hasBegun = hasBegun;
  }

  get topicName(): string {
    return this.#topic.name;
  }

  /** True if a fold has emptied the source partition. Nothing is left to fetch. */
  get hasEnded(): boolean {
    const endedFrom = this.#topic.image.mirror?.layout.endedFrom ?? -1;
    return endedFrom >= 0 && this.#leader.partition >= endedFrom;
  }

  get awaitsLayout(): boolean {
    return this.#awaited !== undefined && !this.#isKnown(this.#awaited.version);
  }

  #isKnown({ foldStamp, barrierMs }: LayoutVersion): boolean {
    const stored = this.#topic.image.mirror?.layout;
    return !this.isStored || !stored || (foldStamp <= stored.foldStamp && barrierMs <= stored.barrierMs);
  }

  mayFetch(now: number): boolean {
    return now >= this.#pausedUntil || (this.#awaited !== undefined && !this.awaitsLayout);
  }

  problem(now: number): MirrorProblem | undefined {
    if (!this.awaitsLayout || now - this.#awaited!.since < reportWaitMs) return undefined;
    const message =
      'The source cluster has changed the partitions of the topic. The copy waits until the active controller has followed that.';
    return { cause: 'source-error', message };
  }

  #movesStart({ logStartOffset }: FetchResponsePartition): boolean {
    return logStartOffset > this.#leader.stored.log.logStartOffset;
  }

  /** True if the answer may show a fold, but has no layout version. Release 0.2.0 sends none. */
  isUnexplained(answer: FetchResponsePartition): boolean {
    const isNewStart = this.#movesStart(answer) && answer.logStartOffset > this.#explainedStart;
    const mayBeClosed = this.#leader.partition > 0 && this.#topic.config.cleanupPolicy.includes('compact');
    return isNewStart && mayBeClosed && layoutIn(answer) === undefined;
  }

  /**
   * Returns false if the answer must be dropped. `asked` is the version that the fetcher has asked for, if
   * the answer `isUnexplained`.
   */
  admits(answer: FetchResponsePartition, asked: LayoutVersion | undefined, now: number): boolean {
    const version = layoutIn(answer) ?? asked;
    const isAwaited = version !== undefined && !this.#isKnown(version);
    this.#awaited = isAwaited ? { version, since: this.#awaited?.since ?? now } : undefined;
    const fold = this.#topic.image.mirror?.fold;
    // The second rule of the header. `copies` means that the fold merges keys, as it does in a compacted topic.
    const holdsKeys = fold?.copies === true && closes(fold, this.#leader.partition) && this.#hasBegun();
    if (isAwaited || this.hasEnded || (holdsKeys && this.#movesStart(answer))) {
      this.#pausedUntil = now + pauseMs;
      return false;
    }
    if (asked !== undefined) this.#explainedStart = Math.max(this.#explainedStart, answer.logStartOffset);
    return true;
  }
}
