// Sends the markers of ended transactions to the leaders of their partitions, again and again until each partition has its marker. Each
// broker gets one request at a time, with the markers of all transactions that wait for it.
//
// Markers may arrive twice: after a lost response, or if the partition or the coordinator has moved. Partitions accept this, and reject
// the markers of earlier coordinators.
//
// A transaction knows its topics only by name. So a topic that has lost the name by a deletion gets the marker too, under its hidden name.
// Otherwise the transaction would still be open after an undelete.

import type { BrokerId, LeaderEpoch } from '../../../common/base/brand.ts';
import { listedCount } from '../../core/metadata/feature-records/fold.ts';
import type { MetadataImage } from '../../core/metadata/image.ts';
import { noLeader } from '../../core/metadata/partition-image.ts';
import { isWritable } from '../../core/metadata/feature-records/topic-mirror.ts';
import { isCommit, type Transaction } from '../../core/txn/transaction.ts';
import { backoffMs } from '../../../common/base/backoff.ts';
import type { Tasks } from '../../../common/flow/tasks.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { TimerHandle, Timers } from '../../../common/port/timers.ts';
import { errorCode, errorName } from '../../../common/protocol/error-codes.ts';
import {
  writeTxnMarkersRequest,
  writeTxnMarkersRequestMarker,
  type WriteTxnMarkersRequest,
  type WriteTxnMarkersResponse,
} from '../../../common/protocol/generated/write-txn-markers.ts';
import { formerOwnersOf, storedTopicNamed } from '../../core/metadata/topics.ts';
import { hiddenName } from '../../../common/protocol/hidden-name.ts';
import { type Clock, expiryTime } from '../../../common/port/clock.ts';

export interface EndedTransaction {
  /** Its result is committed to the log. */
  readonly transaction: Transaction;
  readonly coordinatorEpoch: LeaderEpoch;
  /** False once this broker is not the coordinator any more. No more markers are sent then. */
  isCurrent(): boolean;
  /** All partitions have the marker. */
  onWritten(): void;
}

export interface MarkerSenderOptions {
  readonly image: () => MetadataImage;
  readonly clock: Pick<Clock, 'wall' | 'doubt'>;
  readonly timers: Timers;
  readonly tasks: Tasks;
  readonly logger: Logger;
  /** Sends a request to a broker, possibly to this one. Rejects if its result is unknown. */
  readonly write: (to: BrokerId, request: WriteTxnMarkersRequest) => Promise<WriteTxnMarkersResponse>;
}

interface PendingTransaction {
  readonly ended: EndedTransaction;
  /** Number of partitions without a marker. */
  missing: number;
  /** The partitions of former owners that have a `Marker`, as `<hidden name>-<partition>`. */
  formerOwners?: Set<string>;
}

interface Marker {
  readonly pending: PendingTransaction;
  readonly topic: string;
  readonly partition: number;
  /** The leader that gets the marker. A response of a former leader counts too, but only the present one is asked again. */
  leader: BrokerId;
  isWritten: boolean;
  /** For a partition that has almost certainly no record of the transaction: after this time, a failure is the last attempt. */
  readonly untilMs?: number;
}

/**
 * A transaction may begin after a deletion and still write to the deleted topic: its leader may learn of the deletion late, and clocks
 * differ. But an offline partition of a deleted topic must not block the transactions of its successor for longer than this.
 */
const lateWriteMs = 120_000;

const retryMsMin = 20;
const retryMsMax = 1_000;
/** Maximum number of partitions in one request. */
const markersMax = 5_000;

/** The partition has the marker, or a newer transaction of the same producer, which proves that this one has ended. */
const isWritten = (code: number): boolean =>
  code === errorCode.NONE || code === errorCode.INVALID_PRODUCER_EPOCH;

export class MarkerSender {
  readonly #options: MarkerSenderOptions;
  /** Markers that wait until the request in flight to their broker ends. */
  readonly #queues = new Map<BrokerId, Marker[]>();
  readonly #inFlight = new Map<BrokerId, readonly Marker[]>();
  #failed: Marker[] = [];
  #retry: TimerHandle | undefined;
  #failures = 0;
  readonly #pending = new Set<PendingTransaction>();

  constructor(options: MarkerSenderOptions) {
    this.#options = options;
  }

  /** Number of partitions without a marker. */
  get waiting(): number {
    let total = 0;
    for (const { missing } of this.#pending) total += missing;
    return total;
  }

  send(ended: EndedTransaction): void {
    const markers: Marker[] = [];
    const pending: PendingTransaction = { ended, missing: 0 };
    for (const { topic, partitionIds } of ended.transaction.partitions)
      for (const partition of partitionIds)
        markers.push({ pending, topic, partition, leader: noLeader, isWritten: false });
    if (markers.length === 0) return ended.onWritten();
    pending.missing = markers.length;
    this.#pending.add(pending);
    this.#enqueue(markers);
  }

  #isNeeded({ pending, isWritten }: Marker): boolean {
    const isCurrent = pending.ended.isCurrent();
    if (!isCurrent) this.#pending.delete(pending);
    return isCurrent && !isWritten;
  }

  /** Returns undefined if the topic was deleted, or the partition is gone. Such a partition has no open transaction. */
  #leaderOf({ topic, partition }: Marker): BrokerId | undefined {
    const image = storedTopicNamed(this.#options.image().topics, topic);
    return image && partition < listedCount(image) ? image.partitions[partition]?.leader : undefined;
  }

  /**
   * A mirrored partition refuses the marker, and needs none: only its mirror ends its transactions. But the refusal alone is no proof. A
   * deposed leader may not know that the copy has ended, while its successor has records of the transaction.
   */
  #isMirrored({ topic, partition }: Marker): boolean {
    const image = storedTopicNamed(this.#options.image().topics, topic);
    return image !== undefined && !isWritable(image, partition);
  }

  /** Returns the markers that are still missing for the topics which had the name during the transaction. */
  #ofFormerOwners({ pending, topic: name, partition }: Marker): Marker[] {
    const { startMs } = pending.ended.transaction;
    const markers: Marker[] = [];
    const { topics } = this.#options.image();
    const owners = formerOwnersOf(topics, name);
    for (const [at, { topic: owner, untilMs: deletedAtMs }] of owners.entries()) {
      // Without a successor, no clock is needed to know that the transaction means this topic.
      const untilMs = at === owners.length - 1 && !topics.visibleByName.has(name) ? Infinity : deletedAtMs;
      const topic = hiddenName(name, owner.id);
      const known = (pending.formerOwners ??= new Set());
      if (startMs > untilMs + lateWriteMs || known.has(`${topic}-${partition}`)) continue;
      known.add(`${topic}-${partition}`);
      const marker = { pending, topic, partition, leader: noLeader, isWritten: false };
      markers.push(startMs > untilMs ? { ...marker, untilMs: untilMs + lateWriteMs } : marker);
    }
    pending.missing += markers.length;
    return markers;
  }

  #enqueue(markers: readonly Marker[]): void {
    for (const marker of markers.flatMap((one) => [one, ...this.#ofFormerOwners(one)])) {
      const leader = this.#leaderOf(marker);
      if (leader === undefined) {
        this.#onWritten(marker);
        continue;
      }
      marker.leader = leader;
      if (leader === noLeader) this.#fail([marker]);
      else this.#queueOf(leader).push(marker);
    }
  }

  #queueOf(broker: BrokerId): Marker[] {
    let queue = this.#queues.get(broker);
    if (queue === undefined) {
      queue = [];
      this.#queues.set(broker, queue);
      // Transactions that end in one turn share the request.
      this.#options.timers.atEndOfTurn(() => void this.#drain(broker, queue!));
    }
    return queue;
  }

  async #drain(broker: BrokerId, queue: Marker[]): Promise<void> {
    while (queue.length > 0 && !this.#options.tasks.isStopped) {
      const sent = queue
        .splice(0, markersMax)
        .filter((marker) => marker.leader === broker && this.#isNeeded(marker));
      if (sent.length === 0) continue;
      this.#inFlight.set(broker, sent);
      try {
        this.#settle(broker, sent, await this.#options.write(broker, requestOf(sent)));
      } catch (error) {
        if (!(error instanceof Error) || error.name === 'AssertionError') throw error;
        this.#options.logger.debug('WriteTxnMarkers failed; will retry', { broker, reason: error.message });
        this.#fail(sent.filter(({ leader }) => leader === broker));
      }
    }
    this.#queues.delete(broker);
    this.#inFlight.delete(broker);
  }

  #settle(broker: BrokerId, sent: readonly Marker[], response: WriteTxnMarkersResponse): void {
    const codes = new Map<string, number>();
    for (const { producerId, topics } of response.markers)
      for (const { name, partitions } of topics)
        for (const one of partitions) codes.set(`${producerId}/${one.partitionIndex}/${name}`, one.errorCode);
    const failed: Marker[] = [];
    for (const marker of sent) {
      const { topic, partition, pending } = marker;
      const { transactionalId, producerId } = pending.ended.transaction;
      const code = codes.get(`${producerId}/${partition}/${topic}`) ?? errorCode.UNKNOWN_SERVER_ERROR;
      if (isWritten(code) || (code === errorCode.POLICY_VIOLATION && this.#isMirrored(marker))) {
        this.#failures = 0;
        this.#onWritten(marker);
        continue;
      }
      if (marker.leader === broker) failed.push(marker);
      const error = errorName(code);
      this.#options.logger.debug('a marker was rejected', { transactionalId, topic, partition, error });
    }
    if (failed.length > 0) this.#fail(failed);
  }

  #onWritten(marker: Marker): void {
    if (marker.isWritten) return;
    marker.isWritten = true;
    const { pending } = marker;
    if (--pending.missing > 0) return;
    this.#pending.delete(pending);
    if (pending.ended.isCurrent()) pending.ended.onWritten();
  }

  #fail(markers: readonly Marker[]): void {
    const now = expiryTime(this.#options.clock);
    for (const marker of markers)
      if (now > (marker.untilMs ?? Infinity)) this.#onWritten(marker);
      else this.#failed.push(marker);
    if (this.#retry !== undefined) return;
    const waitMs = backoffMs(this.#failures++, retryMsMin, retryMsMax);
    this.#retry = this.#options.tasks.after(waitMs, () => this.#retryFailed());
  }

  /**
   * Call it when partitions may have new leaders. Their markers are sent at once: the former leader may never respond, and the producer
   * cannot begin its next transaction before.
   */
  onNewLeaders(): void {
    const unanswered = [...this.#inFlight.values(), ...this.#queues.values()].flat();
    const moved = unanswered.filter(
      (marker) => this.#isNeeded(marker) && this.#leaderOf(marker) !== marker.leader,
    );
    this.#enqueue(moved);
    this.#retryFailed();
  }

  #retryFailed(): void {
    this.#retry?.cancel();
    this.#retry = undefined;
    const failed = this.#failed;
    this.#failed = [];
    this.#enqueue(failed.filter((marker) => this.#isNeeded(marker)));
  }
}

function requestOf(markers: readonly Marker[]): WriteTxnMarkersRequest {
  const partitions = new Map<PendingTransaction, Map<string, number[]>>();
  for (const { pending, topic, partition } of markers) {
    const topics = partitions.get(pending) ?? new Map<string, number[]>();
    partitions.set(pending, topics);
    const indexes = topics.get(topic) ?? [];
    topics.set(topic, indexes);
    indexes.push(partition);
  }
  return writeTxnMarkersRequest({
    markers: [...partitions].map(([{ ended }, topics]) => {
      const { producerId, producerEpoch, clientVersion } = ended.transaction;
      return writeTxnMarkersRequestMarker({
        producerId,
        producerEpoch,
        transactionResult: isCommit(ended.transaction),
        topics: [...topics].map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
        coordinatorEpoch: ended.coordinatorEpoch,
        transactionVersion: clientVersion,
      });
    }),
  });
}
