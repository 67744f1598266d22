// Lets a log continue after its offset gap (`common/protocol/history/offset-gaps.ts`). Restores, failovers and elections only note that a
// gap is due. The rest is the same for all of them:
//
// 1. The broker that shall lead chooses the offsets of the gap, and the controller stores them. The partition serves nothing meanwhile.
// 2. Each leader fills its log up to the end of the last gap, before any other batch. So a crash or an election changes nothing.

import type { BrokerId } from '../../../../common/base/brand.ts';
import { type Loop, type Tasks, timedOut } from '../../../../common/flow/tasks.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  alterPartitionRequest,
  alterPartitionRequestNewIsrWithEpoch,
  alterPartitionRequestPartition,
  type AlterPartitionRequestTopic,
} from '../../../../common/protocol/generated/alter-partition.ts';
import { type GapSpan, gapsTagOf } from '../../../../common/protocol/history/offset-gaps.ts';
import { isWritable } from '../../../core/metadata/feature-records/topic-mirror.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { PartitionImage } from '../../../core/metadata/partition-image.ts';
import { emptyBatches } from '../../../log/batch/empty-batches.ts';
import type { PartitionLog } from '../../../log/partition-log.ts';
import type { ColdReader } from '../../../log/read/data-end.ts';
import { nothingRead } from '../../../log/read/log-reader.ts';
import { releaseRead } from '../../../log/read/read-result.ts';
import type { ControllerGate } from '../../controller/controller-gate.ts';
import type { PartitionRules, RuledLeader, RuledReplica, RuledTopic } from '../partition-rules.ts';
import type { ReplicaManager } from '../replica-manager.ts';
import { chooseGap } from './gap-size.ts';

export interface LeaderGapsOptions {
  readonly brokerId: BrokerId;
  readonly replicas: Pick<ReplicaManager, 'store' | 'scheduleFlush'>;
  readonly reads: ColdReader;
  readonly controller: ControllerGate;
  readonly image: () => MetadataImage;
  readonly tasks: Tasks;
}

interface ChosenGap {
  readonly log: PartitionLog;
  readonly topic: RuledTopic;
  readonly leaderEpoch: number;
  readonly span: GapSpan;
  readonly noted: PromiseWithResolvers<void>;
  /** The monotonic time at which the controller has accepted it. */
  acceptedAt: number;
}

const pollMs = 20;
const retryMs = 250;
const gapsPerRequest = 1_000;
/** An estimate waits no longer for the bucket. Nor does a leader wait longer for the note, which a controller of release 0.5.0 never writes. */
const waitMsMax = 5_000;

const imageOf = ({ topic, log }: Pick<ChosenGap, 'topic' | 'log'>): PartitionImage | undefined =>
  topic.image.partitions[log.partition];

/** The proposal has the present ISR, so that an older controller changes nothing. */
function proposalOf(gap: ChosenGap): AlterPartitionRequestTopic {
  const { leaderEpoch, partitionEpoch, leaderRecoveryState, isr } = imageOf(gap)!;
  const partition = alterPartitionRequestPartition({
    partitionIndex: gap.log.partition,
    leaderEpoch,
    partitionEpoch,
    leaderRecoveryState,
    newIsrWithEpochs: isr.map((brokerId) =>
      alterPartitionRequestNewIsrWithEpoch({ brokerId, brokerEpoch: -1 }),
    ),
    unknownTags: [gapsTagOf({ spans: [gap.span] })],
  });
  return { topicId: gap.log.topicId, partitions: [partition] };
}

export class LeaderGaps {
  readonly #options: LeaderGapsOptions;
  readonly #chosen = new WeakMap<PartitionLog, ChosenGap>();
  readonly #unnoted = new Set<ChosenGap>();
  readonly #loop: Loop;

  constructor(options: LeaderGapsOptions) {
    this.#options = options;
    this.#loop = options.tasks.repeat(Infinity, () => this.#pass());
  }

  rules(usual: PartitionRules): PartitionRules {
    return {
      ...usual,
      workBeforeLeading: (replica, topic) => this.#dueWork(replica, topic),
      prepareLog: (leader) => this.#fill(leader),
    };
  }

  /** Returns the gap that this log would get in an unclean election now. */
  plan(log: PartitionLog, topic: RuledTopic): Promise<GapSpan> {
    const { replicas, reads, tasks } = this.#options;
    const { clock } = replicas.store.context;
    const deadline = clock.monotonic() + waitMsMax;
    const read: ColdReader['read'] = async (_, range) => {
      if (!log.isRemote(range.offset)) return reads.read(log, range);
      if (clock.monotonic() >= deadline) return nothingRead;
      const download = Promise.resolve(reads.read(log, range));
      const result = await tasks.withTimeout(download, deadline - clock.monotonic());
      if (result !== timedOut) return result;
      download.then(releaseRead, () => undefined);
      return nothingRead;
    };
    const gaps = imageOf({ topic, log })?.gaps;
    return chooseGap({ read }, log, { gaps, setting: topic.config.caudalOffsetGap, nowMs: clock.wall() });
  }

  #dueWork({ stored: { log } }: RuledReplica, topic: RuledTopic): (() => Promise<void>) | undefined {
    const { gaps, leaderEpoch } = imageOf({ topic, log })!;
    if (gaps?.due === undefined || !isWritable(topic.image, log.partition)) return undefined;
    if (this.#chosen.get(log)?.leaderEpoch === leaderEpoch) return undefined;
    return async () => {
      const span = await this.plan(log, topic);
      const gap = {
        log,
        topic,
        leaderEpoch,
        span,
        noted: Promise.withResolvers<void>(),
        acceptedAt: Infinity,
      };
      this.#chosen.set(log, gap);
      this.#unnoted.add(gap);
      this.#loop.wake();
      await gap.noted.promise;
    };
  }

  async #pass(): Promise<number> {
    const { brokerId, replicas, controller, image } = this.#options;
    const { clock, logger } = replicas.store.context;
    for (const gap of this.#unnoted) {
      const present = imageOf(gap);
      const isDue =
        !gap.log.closed && present?.leaderEpoch === gap.leaderEpoch && present.gaps?.due !== undefined;
      if (isDue && clock.monotonic() < gap.acceptedAt + waitMsMax) continue;
      this.#unnoted.delete(gap);
      gap.noted.resolve();
    }
    const unsent = this.#unnoted.values().filter(({ acceptedAt }) => acceptedAt === Infinity);
    const sent = unsent.take(gapsPerRequest).toArray();
    if (sent.length === 0) return this.#unnoted.size > 0 ? pollMs : Infinity;
    const brokerEpoch = image().brokers.get(brokerId)?.epoch ?? -1;
    try {
      const request = alterPartitionRequest({ brokerId, brokerEpoch, topics: sent.map(proposalOf) });
      const { topics } = await controller.propose('alterPartition', request);
      for (const [at, { partitions }] of topics.entries())
        if (partitions[0]?.errorCode === errorCode.NONE && at in sent)
          sent[at]!.acceptedAt = clock.monotonic();
    } catch (error) {
      if (!(error instanceof Error) || error.name === 'AssertionError') throw error;
      logger.warn('the controller did not answer the offset gap of a leader', { reason: error.message });
    }
    return sent.some(({ acceptedAt }) => acceptedAt === Infinity) ? retryMs : 0;
  }

  /** It runs before each append, because the disk may have rejected the empty batches. */
  #fill(leader: RuledLeader): void {
    const { stored, leaderEpoch, topicImage, partition } = leader;
    const gaps = topicImage.partitions[partition]?.gaps;
    if (gaps === undefined) return;
    const { log } = stored;
    const own = gaps.due === undefined ? undefined : this.#chosen.get(log);
    const end = (own?.leaderEpoch === leaderEpoch ? own.span : gaps.spans.at(-1))?.end ?? 0;
    if (log.logEndOffset >= end || !leader.isWritable || !isWritable(topicImage, partition)) return;
    const { replicas } = this.#options;
    const { crc32c, logger } = replicas.store.context;
    const from = log.logEndOffset;
    logger.info('the log continues after an offset gap', { partition: log.name, from, end });
    for (const batch of emptyBatches({ from, end, leaderEpoch, timestamp: -1 }, crc32c))
      replicas.store.adopt(stored, batch, undefined);
    replicas.scheduleFlush();
  }
}
