// No copy is deleted on trust. When a partition leaves this broker and fewer than two other replicas are in sync, its log stays open
// until the replica that stays has been read back from its disk. Meanwhile the log is a source for the repair of that replica.
//
// The move itself has ended, and nothing is stored: a start finds the log of a moved partition, and waits again.
// The wait has no time limit, because a drain ends with it, and the disk may then be deleted.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type { Loop, Tasks } from '../../../../common/flow/tasks.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { PartitionImage } from '../../../core/metadata/partition-image.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { BrokerCalls } from '../../broker-calls.ts';
import type { OnDemand } from '../../on-demand.ts';
import type { ReadBack } from './read-back.ts';

export interface LastCopiesOptions {
  readonly brokerId: BrokerId;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly tasks: Tasks;
  readonly image: () => MetadataImage;
  readonly calls: Pick<BrokerCalls, 'lacksOwnApis'>;
  readonly readBack: OnDemand<ReadBack>;
}

/** `reuse`: the partition has returned, and no other replica is in sync. So an election must be able to choose this log. */
type Verdict = 'delete' | 'reuse';

type CopyOf = Pick<PartitionLog, 'topicId' | 'partition'>;
type OldCopy = CopyOf & Record<'localStartOffset' | 'logEndOffset', number> & { readonly closed: boolean };

interface WaitingLog {
  readonly log: OldCopy;
  readonly end: (verdict: Verdict) => void;
  /** The broker whose replica is intact below `nextOffset`. */
  reader?: BrokerId;
  nextOffset: number;
  advancedAt: number;
}

/** The level of `caudal.api.version` that has VerifyReplica. */
const verifyLevel = 5;
const retryMs = 1_000;

export class LastCopies {
  readonly #options: LastCopiesOptions;
  readonly #waiting = new Set<WaitingLog>();
  readonly #loop: Loop;

  constructor(options: LastCopiesOptions) {
    this.#options = options;
    this.#loop = options.tasks.repeat(Infinity, () => this.#pass());
  }

  /**
   * The waiting logs, and those that will wait: this broker may learn of the end of a move later than a drain does. `unopened` has the logs
   * that a start could not open. They wait only after an attempt to repair them.
   */
  countWith(hosted: readonly CopyOf[], unopened: readonly CopyOf[]): number {
    const { brokerId } = this.#options;
    const willLeave = (copy: CopyOf): boolean => {
      const { replicas = [], removingReplicas = [] } = this.#stateOf(copy) ?? {};
      return removingReplicas.includes(brokerId) && replicas.length - removingReplicas.length < 2;
    };
    const hasLeft = (copy: CopyOf): boolean => {
      const state = this.#stateOf(copy);
      return state !== undefined && !state.replicas.includes(brokerId) && state.isr.length < 2;
    };
    const copies = [
      ...[...hosted, ...unopened].filter(willLeave),
      ...unopened.filter(hasLeft),
      ...Array.from(this.#waiting, ({ log }) => log),
    ];
    return new Set(copies.map(({ topicId, partition }) => `${topicId}/${partition}`)).size;
  }

  #stateOf({ topicId, partition }: CopyOf): PartitionImage | undefined {
    return storedTopic(this.#options.image().topics, topicId)?.partitions[partition];
  }

  /** Returns undefined if the log can be deleted at once. The promise stays pending when the broker stops. */
  untilReplaced(log: OldCopy): Promise<Verdict> | undefined {
    if (this.#needOf(log) === 'delete') return undefined;
    const { promise, resolve } = Promise.withResolvers<Verdict>();
    this.#waiting.add({ log, end: resolve, nextOffset: 0, advancedAt: this.#options.clock.monotonic() });
    this.#loop.wake();
    return promise;
  }

  /** Returns the broker that must read its replica back, unless the metadata decides. */
  #needOf(log: OldCopy): BrokerId | Verdict | 'wait' {
    const { brokerId, calls } = this.#options;
    const partition = this.#stateOf(log);
    if (partition === undefined || log.closed || log.localStartOffset >= log.logEndOffset) return 'delete';
    const [other, ...further] = partition.isr.filter((id) => id !== brokerId);
    if (other === undefined) return partition.replicas.includes(brokerId) ? 'reuse' : 'wait';
    return further.length > 0 || calls.lacksOwnApis(other, verifyLevel) ? 'delete' : other;
  }

  /** Each log gets one slice, so that a large one does not hold up the others. */
  async #pass(): Promise<number> {
    const { clock, tasks } = this.#options;
    const beganAt = clock.monotonic();
    const silent = new Set<BrokerId>();
    for (const waiting of this.#waiting) {
      const need = this.#needOf(waiting.log);
      let verdict = need === 'delete' || need === 'reuse' ? need : undefined;
      if (typeof need === 'number' && !silent.has(need))
        verdict = await this.#readSlice(waiting, need, silent);
      if (tasks.isStopped) return Infinity;
      if (verdict === undefined) continue;
      this.#waiting.delete(waiting);
      waiting.end(verdict);
    }
    if (this.#waiting.size === 0) return Infinity;
    return this.#waiting.values().some(({ advancedAt }) => advancedAt > beganAt) ? 0 : retryMs;
  }

  /** Damage is read again in the next pass, until its repair has ended. */
  async #readSlice(
    waiting: WaitingLog,
    reader: BrokerId,
    silent: Set<BrokerId>,
  ): Promise<Verdict | undefined> {
    const { topicId, partition, logEndOffset: endOffset } = waiting.log;
    const startOffset = reader === waiting.reader ? waiting.nextOffset : 0;
    const readBack = await this.#options.readBack.load().catch(() => undefined);
    const slice = await readBack?.verifyAt(reader, { topicId, partition, startOffset, endOffset });
    if (slice === undefined) silent.add(reader);
    if (slice?.errorCode !== errorCode.NONE) return undefined;
    if (slice.nextOffset > startOffset) waiting.advancedAt = this.#options.clock.monotonic();
    waiting.reader = reader;
    waiting.nextOffset = slice.nextOffset;
    return slice.nextOffset >= slice.endOffset ? 'delete' : undefined;
  }
}
