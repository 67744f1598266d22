// The asynchronous steps before the batches of a Produce request are appended. Most requests need none of them.
//
// - The message sets of versions 0-2 must be converted to batches (`set-conversion.ts`).
// - Some batches must be recompressed in the `compression.type` of the topic, or decompressed and checked (`record-validator.ts`).
// - The first batch of a transaction in a partition needs a confirmation of the coordinator (`transactional-batches.ts`).
// - A gate may hold the request back (`append-gate.ts`).

import type { AppendPath } from '../../../host/replication/append/append-path.ts';
import { BatchSampling } from '../../../host/replication/append/batch-sampling.ts';
import {
  type BatchInOtherCodec,
  isInOtherCodec,
  noneRecompressed,
  type RecompressedBatches,
  type Recompression,
} from '../../../host/replication/append/recompression.ts';
import type { RecordValidator, ValidationReason } from '../../../host/replication/append/record-validator.ts';
import type { HostedTopic, ReplicaManager } from '../../../host/replication/replica-manager.ts';
import {
  type FirstBatch,
  firstBatches,
  type VerifiedBatches,
  verifyBatches,
} from '../../../host/replication/append/transactional-batches.ts';
import type { CheckedRecords } from '../../../log/batch/record-check.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionData,
  ProduceRequestTopicData,
} from '../../../../common/protocol/generated/produce.ts';
import { batchHeaderBytes } from '../../../../common/protocol/record-batch.ts';
import type { ConnectionInfo, RequestContext } from '../../request-context.ts';
import type { RequestGate } from './append-gate.ts';
import { type ConvertedSets, noneConverted, type SetConverter } from './converted-sets.ts';
import { topicIdVersion } from './refused-batches.ts';

export interface PreparationDependencies {
  readonly replicas: ReplicaManager;
  readonly appendPath: AppendPath;
  readonly validator: RecordValidator;
  readonly recompression: Recompression;
  readonly sets: SetConverter;
}

/** Results of `RecordValidator.validate`, per partition of the request. */
type OpenedBatches = ReadonlyMap<ProduceRequestPartitionData, CheckedRecords | undefined>;

/** Results of the steps before the append. */
export interface PreparedBatches {
  converted: ConvertedSets;
  opened: OpenedBatches;
  recompressed: RecompressedBatches;
  verified: VerifiedBatches;
}

export const nothingToPrepare: Readonly<PreparedBatches> = {
  converted: noneConverted,
  opened: new Map(),
  recompressed: noneRecompressed,
  verified: new Map(),
};

export interface Preparation {
  /** Complete after both steps. */
  readonly prepared: PreparedBatches;
  /** May overlap with earlier requests of the connection. */
  firstStep(): Promise<void>;
  /**
   * Runs right before the append of `part`, which is the request or a slice of it. An earlier request of the connection may have begun the
   * transaction.
   */
  lastStep(part: ProduceRequest): Promise<void>;
}

interface BatchToOpen {
  readonly topic: HostedTopic;
  readonly data: ProduceRequestPartitionData;
  readonly reason: ValidationReason;
}

const noRecords = new Uint8Array(0);

export const recordsOf = ({ records }: ProduceRequestPartitionData): Uint8Array =>
  records instanceof Uint8Array ? records : noRecords;

const zstdVersion = 7;

export const takesZstd = ({ apiVersion }: RequestContext): boolean => apiVersion >= zstdVersion;

/** Undefined if the topic is unknown, or if the client may not write to it. */
export function topicOf(
  replicas: ReplicaManager,
  { topicId, name }: ProduceRequestTopicData,
  { apiVersion, access }: RequestContext,
): HostedTopic | undefined {
  const topic =
    apiVersion >= topicIdVersion ? replicas.visibleTopicById(topicId) : replicas.visibleTopicByName(name);
  return topic && access?.allows('Write', 'Topic', topic.name) === false ? undefined : topic;
}

export class ProducePreparation {
  readonly #dependencies: PreparationDependencies;
  readonly #samplings = new WeakMap<ConnectionInfo, BatchSampling>();

  constructor(dependencies: PreparationDependencies) {
    this.#dependencies = dependencies;
  }

  /** Returns undefined if the batches can be appended at once. `isQueued`: the request must wait anyway. */
  plan(
    request: ProduceRequest,
    context: RequestContext,
    gate: RequestGate,
    isQueued: boolean,
  ): Preparation | undefined {
    const inOtherCodec = this.#batchesInOtherCodec(request, context, gate);
    const batches = inOtherCodec.length > 0 ? [] : this.#batchesToOpen(request, context, gate);
    const isReady =
      inOtherCodec.length + batches.length + this.#firstBatches(request, context, gate).length === 0;
    if (isReady && !isQueued && !gate.mustWait(request, context)) return undefined;
    const prepared = { ...nothingToPrepare };
    return {
      prepared,
      firstStep: async () => {
        if (inOtherCodec.length > 0)
          prepared.recompressed = await this.#dependencies.recompression.replace(inOtherCodec);
        prepared.opened = await this.#open(
          inOtherCodec.length > 0 ? this.#batchesToOpen(request, context, gate) : batches,
        );
      },
      lastStep: (part) => this.#lastStep(part, context, gate, prepared),
    };
  }

  /** For a request whose message sets need the conversion thread. Its other steps are known only after the conversion. */
  planConversion(request: ProduceRequest, context: RequestContext, gate: RequestGate): Preparation {
    const { sets, recompression } = this.#dependencies;
    const prepared = { ...nothingToPrepare };
    return {
      prepared,
      firstStep: async () => {
        const converted = await sets.convert(request, context);
        prepared.converted = converted;
        const inOtherCodec = this.#batchesInOtherCodec(request, context, gate);
        if (inOtherCodec.length > 0) prepared.recompressed = await recompression.replace(inOtherCodec);
        const unchecked = this.#batchesToOpen(request, context, gate, converted);
        if (unchecked.length > 0) prepared.opened = await this.#open(unchecked);
      },
      lastStep: (part) => this.#lastStep(part, context, gate, prepared),
    };
  }

  async #lastStep(
    part: ProduceRequest,
    context: RequestContext,
    gate: RequestGate,
    prepared: PreparedBatches,
  ): Promise<void> {
    const ready = gate.untilReady(part, context);
    if (ready !== undefined) await ready;
    const verifier = gate.verifier();
    if (verifier === undefined) return;
    prepared.verified = await verifyBatches(verifier, this.#firstBatches(part, context, gate), {
      transactionalId: part.transactionalId ?? '',
      version: context.apiVersion,
    });
  }

  #firstBatches(
    { transactionalId, topicData }: ProduceRequest,
    context: RequestContext,
    gate: RequestGate,
  ): FirstBatch[] {
    if (transactionalId === null || transactionalId === '') return [];
    const { replicas } = this.#dependencies;
    return topicData.flatMap((data) =>
      firstBatches(replicas, topicOf(replicas, data, context), data.partitionData, gate),
    );
  }

  samplingOf({ connection }: RequestContext): BatchSampling {
    const known = this.#samplings.get(connection);
    if (known !== undefined) return known;
    const sampling = new BatchSampling();
    this.#samplings.set(connection, sampling);
    return sampling;
  }

  /** Returns the batches to recompress. Invalid batches are left out, since the append rejects them. */
  #batchesInOtherCodec(
    request: ProduceRequest,
    context: RequestContext,
    gate: RequestGate,
  ): BatchInOtherCodec[] {
    const batches: BatchInOtherCodec[] = [];
    for (const topicData of request.topicData) {
      const topic = topicOf(this.#dependencies.replicas, topicData, context);
      if (topic === undefined || topic.config.compressionType === 'producer') continue;
      for (const data of topicData.partitionData) {
        const records = recordsOf(data);
        if (!isInOtherCodec(topic.config, records) || gate.isRedirected(topic, data.index)) continue;
        const refusal = this.#dependencies.appendPath.validate({
          topic,
          records,
          zstdAllowed: takesZstd(context),
        });
        if (refusal === undefined) batches.push({ config: topic.config, data });
      }
    }
    return batches;
  }

  #batchesToOpen(
    request: ProduceRequest,
    context: RequestContext,
    gate: RequestGate,
    converted: ConvertedSets = noneConverted,
  ): BatchToOpen[] {
    const { validator } = this.#dependencies;
    const batches: BatchToOpen[] = [];
    for (const topicData of request.topicData)
      for (const data of topicData.partitionData) {
        const records = recordsOf(data);
        if (records.length < batchHeaderBytes || validator.isCheckedInPlace(records)) continue;
        const topic = topicOf(this.#dependencies.replicas, topicData, context);
        if (topic === undefined) break;
        if (gate.isRedirected(topic, data.index) || converted.has(data)) continue;
        const batch = { topic, partition: data.index, records };
        const reason = validator.reasonToOpen(batch, this.samplingOf(context));
        if (reason !== undefined) batches.push({ topic, data, reason });
      }
    return batches;
  }

  async #open(batches: readonly BatchToOpen[]): Promise<OpenedBatches> {
    const opened = new Map<ProduceRequestPartitionData, CheckedRecords | undefined>();
    await Promise.all(
      batches.map(async ({ topic, data, reason }) => {
        const batch = { topic, partition: data.index, records: recordsOf(data) };
        opened.set(data, await this.#dependencies.validator.validate(batch, reason));
      }),
    );
    return opened;
  }
}
