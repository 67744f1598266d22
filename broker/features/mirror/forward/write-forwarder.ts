// Forwards the writes of clients to the source clusters of mirrors, on the leader of each mirrored partition. A write has three steps:
//
//   1. It goes to the source cluster (`source-writer.ts`), unless the local copy shows that it is a retry of a stored batch.
//   2. The source cluster answers with an offset.
//   3. The local copy commits that offset. Only now is the write acknowledged, so neither a failover nor a change of the leader loses it.
//      The source may have compacted the batch by then. So after a hole, the copy must also commit the later values of its keys.
//
// Each write gets one answer, at the latest at its deadline. After the reset, its offset may belong to another record. So the writes of
// a partition fail when its copy ends, and their retries are recognized by the log.
//
// See `docs/internals/mirror.md#forwarded-writes`.

import { assert } from '../../../../common/base/assert.ts';
import type { MonotonicMs } from '../../../../common/base/brand.ts';
import type { Loop, Tasks } from '../../../../common/flow/tasks.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import type {
  SurveyMirrorRequest,
  SurveyMirrorResponse,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import { followsSource } from '../../../core/metadata/feature-records/topic-mirror.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import { type MirrorImage, mirrorNamed } from '../../../core/metadata/feature-records/mirrors.ts';
import { forwardedBatchOf } from '../rules/forward/forwarded-batch.ts';
import {
  checkedResult,
  failureAtEndOf,
  isStillCopied,
  presenceInCopy,
  storedHere,
} from '../rules/forward/local-copy.ts';
import {
  maybeStored,
  missingPartition,
  notStored,
  type WriteFailure,
  notLeader,
  type SourceResult,
  type StoredAtSource,
} from '../rules/forward/write-failures.ts';
import { isForwardableProducerId } from '../../../core/partition/producer-id-ranges.ts';
import type { ProducerBatch } from '../../../core/partition/producer-state.ts';
import { mirrorWriteLimits as limits } from '../../../limits.ts';
import type { BrokerPorts } from '../../../ports.ts';
import { producerBatchOf } from '../../../host/replication/append/append-path.ts';
import type { PartitionLeader } from '../../../host/replication/partition-leader.ts';
import type { FetchWaiter } from '../../../host/replication/read/pending-fetches.ts';
import type { MirrorWorker } from '../mirror-worker.ts';
import type { MirrorSources } from '../source/mirror-sources.ts';
import { type OutgoingWrite, SourceWriter } from './source-writer.ts';

export interface WriteForwarderOptions {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'crc32c' | 'logger'>;
  readonly tasks: Tasks;
  readonly image: () => MetadataImage;
  readonly sources: Pick<MirrorSources, 'open'>;
  /** True if the copy of the partition runs, and is near the end of the source cluster's log. */
  readonly isCopyCurrent: (leader: PartitionLeader) => boolean;
  /** True if the copy has committed the later value of each record that the source had compacted before it was copied. */
  readonly hasReplacements: (leader: PartitionLeader) => boolean;
  /** True if the source cluster has answered for some time that it does not have the partition. */
  readonly isMissingAtSource: (leader: PartitionLeader) => boolean;
}

/** A valid batch that is not transactional. */
export interface ClientWrite {
  /** It is copied, so its memory may be reused. */
  readonly batch: Uint8Array;
  readonly connectionId: number;
  readonly timeoutMs: number;
  /** Called once, and never before `forward` has returned. */
  readonly onResult: (result: SourceResult) => void;
}

type WriteStage =
  /** Step 1: the write is queued for the source cluster, or in flight. */
  | { readonly kind: 'sending'; readonly writer: SourceWriter; readonly outgoing: OutgoingWrite }
  /** Step 3: the source cluster has the batch, and the write waits for the local copy. */
  | { readonly kind: 'stored'; readonly result: StoredAtSource }
  /** Before step 1, and after it has failed. */
  | typeof notSending;

const notSending = { kind: 'not-sending' } as const;

interface PendingWrite {
  /** With the real producer id. */
  readonly header: ProducerBatch;
  readonly batchBytes: number;
  readonly deadline: MonotonicMs;
  readonly onResult: ClientWrite['onResult'];
  stage: WriteStage;
}

interface LeaderWrites extends FetchWaiter {
  readonly leader: PartitionLeader;
  readonly mirror: string;
  readonly unanswered: Set<PendingWrite>;
  /** Writes without a result from the source cluster. Their clients may have an answer already. */
  inFlight: number;
}

interface OpenWriter {
  readonly settings: MirrorImage['settings'];
  readonly writer: SourceWriter;
  usedAt: MonotonicMs;
}

export interface ForwardCounts {
  records: number;
  bytes: number;
  errors: number;
  /** The time of the last warning in the log. */
  warnedAt: number;
}

/** Deadlines are checked at this interval. */
const sweepMs = 250;
/** The connections of a mirror are closed after this time without a write. */
const idleMs = 60_000;
const warningIntervalMs = 60_000;
/** The memory of a write beside its batch. */
const overheadBytes = 1_024;

export class WriteForwarder implements MirrorWorker {
  readonly #options: WriteForwarderOptions;
  readonly #partitions = new Map<PartitionLeader, LeaderWrites>();
  /** By the name of the mirror. */
  readonly #writers = new Map<string, OpenWriter>();
  readonly #counts = new Map<string, ForwardCounts>();
  #bytes = 0;
  readonly #sweeps: Loop;

  constructor(options: WriteForwarderOptions) {
    this.#options = options;
    this.#sweeps = options.tasks.repeat(Infinity, () => this.#sweep());
  }

  /** The number of writes that the source cluster may still store. A promotion reads that cluster's end offset only when it is 0. */
  writesInFlight(leader: PartitionLeader): number {
    return this.#partitions.get(leader)?.inFlight ?? 0;
  }

  /** False while a new write should wait. */
  isReady(leader: PartitionLeader): boolean {
    return this.#bytes < limits.forwardedBytesMax && this.#options.isCopyCurrent(leader);
  }

  /** Returns the reason not to forward this batch now. */
  refusalOf(leader: PartitionLeader, batch: Uint8Array): WriteFailure | undefined {
    const failure = this.#obstacleFor(leader, producerBatchOf(batch));
    if (failure !== undefined) this.#countFailure(leader.topicImage.mirror!.mirror, leader, failure);
    return failure;
  }

  #obstacleFor(leader: PartitionLeader, header: ProducerBatch): WriteFailure | undefined {
    const { producerId } = header;
    if (this.#options.tasks.isStopped) return notLeader;
    if (producerId >= 0 && !isForwardableProducerId(producerId)) {
      const errorMessage = `the write of producer ${producerId} cannot be forwarded: its id is not from this cluster. Another mirror may have forwarded it already`;
      return { errorCode: errorCode.POLICY_VIOLATION, errorMessage };
    }
    if (storedHere(leader, header) !== undefined) return undefined;
    if (leader.topicImage.mirror?.phase === 'paused') return notStored('the mirror is paused');
    if (leader.isUnderMinIsr()) return notStored('fewer replicas than min.insync.replicas are in sync here');
    if (this.#bytes >= limits.forwardedBytesMax) return notStored('too many writes wait for that cluster');
    if (this.#options.isCopyCurrent(leader)) return undefined;
    const reason = this.#options.isMissingAtSource(leader) ? missingPartition : 'the copy is behind';
    return notStored(`${reason}. See "caudal mirror describe ${leader.topicImage.mirror?.mirror}"`);
  }

  /** `refusalOf` must have accepted the batch in this turn. */
  forward(leader: PartitionLeader, mirror: MirrorImage, client: ClientWrite): void {
    const { clock, timers } = this.#options.ports;
    const header = producerBatchOf(client.batch);
    const firstAttempt = storedHere(leader, header);
    const write: PendingWrite = {
      header,
      deadline: (clock.monotonic() + waitMsOf(client)) as MonotonicMs,
      onResult: client.onResult,
      batchBytes: client.batch.length,
      stage: firstAttempt === undefined ? notSending : { kind: 'stored', result: firstAttempt },
    };
    const partition = this.#writesOf(leader, mirror.name);
    partition.unanswered.add(write);
    if (firstAttempt === undefined) this.#send(partition, write, this.#writerOf(mirror), client);
    else timers.atEndOfTurn(() => this.#acknowledgeCommitted(partition));
    this.#sweeps.wake(sweepMs);
  }

  #send(partition: LeaderWrites, write: PendingWrite, writer: SourceWriter, client: ClientWrite): void {
    const { leader } = partition;
    const { producerId, producerEpoch } = write.header;
    const { logEndOffset } = leader.stored.log;
    const batch = forwardedBatchOf(client.batch, this.#options.ports.crc32c);
    const bytes = batch.length + overheadBytes;
    const outgoing: OutgoingWrite = {
      topic: leader.topic,
      sourceTopicId: leader.topicImage.mirror!.sourceTopicId,
      partition: leader.partition,
      batch,
      writer: producerId < 0 ? client.connectionId : producerId,
      // A cluster takes any sequence from a producer that it does not know. The copy shows which producers it knows.
      mayOverlap: () => producerId < 0 || leader.producer(producerId)?.producerEpoch === producerEpoch,
      onResult: (result) => {
        assert(write.stage.kind === 'sending', 'a forwarded write is sent once, and has one result');
        write.stage = notSending;
        partition.inFlight--;
        this.#bytes -= bytes;
        this.#onSourceResult(partition, write, checkedResult(leader, write.header, result, logEndOffset));
      },
    };
    write.stage = { kind: 'sending', writer, outgoing };
    partition.inFlight++;
    this.#bytes += bytes;
    writer.send(outgoing);
  }

  #onSourceResult(partition: LeaderWrites, write: PendingWrite, result: SourceResult): void {
    if (!('baseOffset' in result)) return this.#answer(partition, write, result);
    write.stage = { kind: 'stored', result };
    this.#acknowledgeIfCommitted(partition, write);
  }

  #acknowledgeCommitted(partition: LeaderWrites): void {
    for (const write of partition.unanswered) this.#acknowledgeIfCommitted(partition, write);
  }

  #acknowledgeIfCommitted(partition: LeaderWrites, write: PendingWrite): void {
    const { leader } = partition;
    const { stage, header } = write;
    if (stage.kind !== 'stored') return;
    const presence = presenceInCopy(leader, header, stage.result.baseOffset);
    if (presence === 'not-committed' || !this.#options.hasReplacements(leader)) return;
    const result =
      presence === 'committed' ? stage.result : maybeStored('the copy has other records at its offset');
    this.#answer(partition, write, result);
  }

  #answer({ unanswered, leader, mirror }: LeaderWrites, write: PendingWrite, result: SourceResult): void {
    if (!unanswered.delete(write)) return;
    if ('baseOffset' in result) {
      const lastOffset = result.baseOffset + write.header.recordsCount - 1;
      assert(lastOffset < leader.highWatermark, 'the copy commits a forwarded write before its answer');
      assert(
        followsSource(leader.topicImage),
        'no forwarded write is acknowledged after the end of the copy',
      );
      const counts = this.#countsOf(mirror);
      counts.records += write.header.recordsCount;
      counts.bytes += write.batchBytes;
    } else this.#countFailure(mirror, leader, result);
    write.onResult(result);
  }

  #countFailure(mirror: string, { topic, partition }: PartitionLeader, failure: WriteFailure): void {
    const { clock, logger } = this.#options.ports;
    const counts = this.#countsOf(mirror);
    counts.errors++;
    // Only some clients show the message of an error, so the operator needs it too.
    if (failure === notLeader || clock.monotonic() - counts.warnedAt < warningIntervalMs) return;
    counts.warnedAt = clock.monotonic();
    logger.warn('a forwarded write has failed', { mirror, topic, partition, reason: failure.errorMessage });
  }

  #countsOf(mirror: string): ForwardCounts {
    const counts = this.#counts.get(mirror) ?? { records: 0, bytes: 0, errors: 0, warnedAt: -Infinity };
    this.#counts.set(mirror, counts);
    return counts;
  }

  #writesOf(leader: PartitionLeader, mirror: string): LeaderWrites {
    const known = this.#partitions.get(leader);
    if (known !== undefined) return known;
    const partition: LeaderWrites = {
      leader,
      mirror,
      unanswered: new Set(),
      inFlight: 0,
      onPartitionChange: () => this.#acknowledgeCommitted(partition),
    };
    // `awaitAck` would not do: its queue needs rising offsets, and an offset that is never copied would block it.
    leader.fetches.add(partition, false);
    this.#partitions.set(leader, partition);
    return partition;
  }

  #writerOf(mirror: MirrorImage): SourceWriter {
    const { sources, ports } = this.#options;
    const open = this.#writers.get(mirror.name) ?? {
      settings: mirror.settings,
      writer: new SourceWriter(() => sources.open(mirror, 'forward'), ports.timers),
      usedAt: ports.clock.monotonic(),
    };
    open.usedAt = ports.clock.monotonic();
    this.#writers.set(mirror.name, open);
    return open.writer;
  }

  #sweep(): number {
    const now = this.#options.ports.clock.monotonic();
    for (const partition of this.#partitions.values()) {
      // A new leader learns the end of the source without a change of its partition.
      this.#acknowledgeCommitted(partition);
      this.#failIfCopyEnded(partition);
      for (const write of partition.unanswered) if (write.deadline <= now) this.#expire(partition, write);
      if (partition.unanswered.size > 0 || partition.inFlight > 0) continue;
      partition.leader.fetches.remove(partition);
      this.#partitions.delete(partition.leader);
    }
    this.#closeWriters(({ usedAt }) => now - usedAt > idleMs);
    const isIdle = this.#partitions.size + this.#writers.size === 0;
    return isIdle ? Infinity : sweepMs;
  }

  #expire(partition: LeaderWrites, write: PendingWrite): void {
    withdraw(write, notStored('that cluster is too slow'));
    const missing =
      write.stage.kind === 'stored' ? 'it was not copied back' : 'that cluster has not answered';
    this.#answer(partition, write, maybeStored(`${missing} in time`));
  }

  #failIfCopyEnded(partition: LeaderWrites): void {
    if (isStillCopied(partition.leader)) return;
    const failure = failureAtEndOf(partition.leader);
    for (const write of partition.unanswered) this.#fail(partition, write, failure);
  }

  #fail(partition: LeaderWrites, write: PendingWrite, failure: WriteFailure): void {
    this.#answer(partition, write, failure);
    withdraw(write, failure);
  }

  #closeWriters(mustClose: (open: OpenWriter, mirror: string) => boolean): void {
    for (const [mirror, open] of this.#writers) {
      if (!mustClose(open, mirror)) continue;
      this.#writers.delete(mirror);
      open.writer.close();
    }
  }

  onMetadata(): void {
    for (const partition of this.#partitions.values()) this.#failIfCopyEnded(partition);
    const image = this.#options.image();
    this.#closeWriters(({ settings }, mirror) => mirrorNamed(image, mirror)?.settings !== settings);
    for (const mirror of this.#counts.keys())
      if (mirrorNamed(image, mirror) === undefined) this.#counts.delete(mirror);
  }

  /** Undefined until this broker has answered a forwarded write of the mirror. */
  forwarded(mirror: string): Readonly<ForwardCounts> | undefined {
    return this.#counts.get(mirror);
  }

  survey({ name }: SurveyMirrorRequest, answer: SurveyMirrorResponse): void {
    const counts = this.#counts.get(name);
    answer.forwardedRecords = counts?.records ?? 0;
    answer.forwardErrors = counts?.errors ?? 0;
  }

  close(): void {
    for (const partition of this.#partitions.values()) {
      for (const write of partition.unanswered) this.#fail(partition, write, notLeader);
      partition.leader.fetches.remove(partition);
    }
    this.#closeWriters(() => true);
  }
}

/** A write ends before its request times out, so that the producer gets the reason. */
const waitMsOf = ({ timeoutMs }: ClientWrite): number =>
  Math.min(Math.max(timeoutMs - 2 * sweepMs, timeoutMs / 2), limits.forwardMsMax);

/** Takes a write out of the queue for the source cluster. It does nothing for a write that has left this broker. */
function withdraw({ stage }: PendingWrite, failure: WriteFailure): void {
  if (stage.kind === 'sending') stage.writer.cancel(stage.outgoing, failure);
}
