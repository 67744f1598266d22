// Reads replicas back from their disks on demand: those of this broker, and by VerifyReplica those of others.

import type { BrokerId, TopicId } from '../../../../common/base/brand.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  verifyReplicaApi,
  type VerifyReplicaRequest,
  type VerifyReplicaResponse,
  verifyReplicaResponse,
} from '../../../../common/protocol/generated/verify-replica.ts';
import type { MetadataImage } from '../../../core/metadata/image.ts';
import type { PartitionImage } from '../../../core/metadata/partition-image.ts';
import { storedTopic } from '../../../core/metadata/topics.ts';
import type { LogStore } from '../../../log/log-store.ts';
import { ReadPace } from '../../../log/scrub/read-pace.ts';
import { verifySlice } from '../../../log/scrub/verify-log.ts';
import type { BrokerCalls } from '../../broker-calls.ts';

export interface ReadBackOptions {
  readonly store: LogStore;
  readonly tasks: Tasks;
  readonly calls: BrokerCalls;
  readonly image: () => MetadataImage;
  /** True once the metadata has the registration of this process. */
  readonly isRegistered: () => boolean;
}

type ReplicaSlice = Omit<VerifyReplicaRequest, 'leaderEpoch'>;

/** Somebody waits for these reads, so they have no rate, and wait only briefly for a busy disk. */
const limits = { pieceBytes: 256 << 10, bytesPerSecond: () => Infinity, diskShare: 0.5, waitMsMax: 100 };
/** Counts from the arrival of a request. So it gets an answer in time, also behind others. */
const sliceMs = 500;

export class ReadBack {
  readonly #options: ReadBackOptions;
  readonly #pace: ReadPace;
  /** One slice runs at a time. That limits the memory, and the share of the disk. */
  #lastSlice: Promise<unknown> = Promise.resolve();

  constructor(options: ReadBackOptions) {
    this.#options = options;
    this.#pace = new ReadPace(options.store, options.tasks, limits);
  }

  verifyHere(request: VerifyReplicaRequest): Promise<VerifyReplicaResponse> {
    const { store } = this.#options;
    const { clock } = store.context;
    const deadline = clock.monotonic() + sliceMs;
    const answer = this.#lastSlice.then(async () => {
      const log = store.byTopicId(request.topicId, request.partition)?.log;
      if (log === undefined) return verifyReplicaResponse({ errorCode: errorCode.REPLICA_NOT_AVAILABLE });
      if (!this.#isInEpochOf(request))
        return verifyReplicaResponse({ errorCode: errorCode.FENCED_LEADER_EPOCH });
      if (clock.monotonic() > deadline + sliceMs)
        return verifyReplicaResponse({ errorCode: errorCode.REQUEST_TIMED_OUT });
      const isOver = (): boolean => clock.monotonic() >= deadline;
      return verifyReplicaResponse(await verifySlice(log, { ...request, pace: this.#pace, isOver }));
    });
    this.#lastSlice = answer;
    return answer;
  }

  /** The empty log on a new disk is intact too. The registration with that disk begins a new leader epoch. */
  #isInEpochOf(request: VerifyReplicaRequest): boolean {
    if (request.leaderEpoch < 0) return true;
    return this.#options.isRegistered() && this.#stateOf(request)?.leaderEpoch === request.leaderEpoch;
  }

  #stateOf({ topicId, partition }: ReplicaSlice): PartitionImage | undefined {
    return storedTopic(this.#options.image().topics, topicId)?.partitions[partition];
  }

  /** Resolves to undefined if the broker is not in the ISR, or does not answer. */
  async verifyAt(broker: BrokerId, slice: ReplicaSlice): Promise<VerifyReplicaResponse | undefined> {
    const state = this.#stateOf(slice);
    if (state?.isr.includes(broker) !== true) return undefined;
    const request = { ...slice, leaderEpoch: state.leaderEpoch };
    return this.#options.calls.ask(broker, verifyReplicaApi, request, (own) => this.verifyHere(own));
  }

  /** Reads a whole in-sync replica up to `endOffset`. False at the first damage, and if any slice fails. Never rejects. */
  async isIntact(
    broker: BrokerId,
    { topicId, partition }: { readonly topicId: TopicId; readonly partition: number },
    endOffset: number = Number.MAX_SAFE_INTEGER,
  ): Promise<boolean> {
    let request = {
      topicId,
      partition,
      startOffset: 0,
      endOffset: Math.min(endOffset, Number.MAX_SAFE_INTEGER),
    };
    for (;;) {
      const slice = await this.verifyAt(broker, request);
      if (slice?.errorCode !== errorCode.NONE || slice.damageEndOffset >= 0) return false;
      if (slice.nextOffset >= slice.endOffset) return true;
      if (slice.nextOffset <= request.startOffset) return false;
      request = { ...request, startOffset: slice.nextOffset, endOffset: slice.endOffset };
    }
  }
}
