// Decides which produced batches have their records checked before the append, and checks them. Short uncompressed batches are
// checked in place. The others are decompressed first. Their number and memory are limited, and the check yields to the event loop,
// since a small batch may hold a million records.

import type { ClientKey } from '../../../budget/client-key.ts';
import { type BatchRefusal, hasPlausibleTimes } from '../../../log/batch/batch-validation.ts';
import { isCompacted } from '../../../log/log-config.ts';
import {
  decompressionRefusal,
  inLargeTurn,
  requestBytesMax,
  usualPayload,
  withLargePayload,
} from '../../../log/batch/decompressed-payload.ts';
import {
  type CheckedRecords,
  checkRecords,
  RecordCheck,
  type RecordRules,
} from '../../../log/batch/record-check.ts';
import type { Clock } from '../../../../common/port/clock.ts';
import {
  type Compression,
  compressionCodec,
  DecompressionError,
} from '../../../../common/port/compression.ts';
import type { Timers } from '../../../../common/port/timers.ts';
import {
  batchBytes,
  batchCodec,
  batchHeaderBytes,
  batchRecordsCount,
} from '../../../../common/protocol/record-batch.ts';
import { batchPayload } from '../../../../common/protocol/record.ts';
import { recordsFit } from '../../../../common/protocol/record-cursor.ts';
import type { BatchSampling } from './batch-sampling.ts';
import type { HostedTopic } from '../hosting/hosted-topics.ts';
import { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';

export interface BatchOpenerOptions {
  readonly compression: Compression;
  readonly timers: Timers;
  readonly clock: Clock;
  /** Batches that are decompressed and checked concurrently. Large batches, and those that are checked in place, do not count. */
  readonly openBatchesMax: number;
}

/** A batch that a client sent for a partition. */
export interface ProducedBatch {
  readonly topic: HostedTopic;
  readonly partition: number;
  readonly records: Uint8Array;
}

export interface BatchSender {
  readonly client: ClientKey;
  /** True if the client waited for a response, and has closed its connection. It sends its batches again. */
  hasGivenUp(): boolean;
}

/** Without it, the retries of producers that time out would make the queue of large batches longer and longer. */
export const givenUp: BatchRefusal = { fault: 'busy', message: 'the connection has closed' };

/** `rule`: the append needs information from the records. `sample`: the check only verifies that the client is correct. */
export type ValidationReason = 'rule' | 'sample';

/** Records that are checked before other work gets the event loop. */
const recordsPerTurn = 20_000;

export class RecordValidator {
  readonly #options: BatchOpenerOptions;
  readonly #limit: ConcurrencyLimit;

  constructor(options: BatchOpenerOptions) {
    this.#options = options;
    this.#limit = new ConcurrencyLimit(options.openBatchesMax);
  }

  /** True if `check` can check the batch in the turn that appends it. Otherwise `open` must be called first. */
  isCheckedInPlace(records: Uint8Array): boolean {
    return (
      batchCodec(records, 0) === compressionCodec.none && batchRecordsCount(records, 0) <= recordsPerTurn
    );
  }

  /** Returns the reason to check the records of a received batch; undefined if no check is needed. Counts the batch. */
  reasonToOpen({ topic, records }: ProducedBatch, sampling: BatchSampling): ValidationReason | undefined {
    // The header validation rejects these bytes.
    if (records.length < batchHeaderBytes || batchBytes(records, 0) !== records.length) return undefined;
    const codec = batchCodec(records, 0);
    if (codec > compressionCodec.zstd) return undefined;
    const { config } = topic;
    const isSample = sampling.takes(codec);
    if (isCompacted(config) || config.caudalRecordValidation === 'always') return 'rule';
    // Counting that many records is most of the work of a check.
    if (codec === compressionCodec.none && !this.isCheckedInPlace(records)) return 'rule';
    if (!hasPlausibleTimes(records, config, this.#options.clock.wall())) return 'rule';
    if (sampling.mayHideNewestTime(records)) return 'rule';
    return isSample ? 'sample' : undefined;
  }

  rulesFor({ topic, partition }: Omit<ProducedBatch, 'records'>): RecordRules {
    const { config, name } = topic;
    const usesAppendTime = config.messageTimestampType === 'LogAppendTime';
    const { clock } = this.#options;
    const now = clock.wall();
    const { earliestMs = now, latestMs = now } = clock.doubt?.() ?? {};
    return {
      place: `${name}-${partition}`,
      needsKeys: isCompacted(config),
      oldest: usesAppendTime ? Number.NEGATIVE_INFINITY : earliestMs - config.messageTimestampBeforeMaxMs,
      newest: usesAppendTime ? Number.POSITIVE_INFINITY : latestMs + config.messageTimestampAfterMaxMs,
    };
  }

  /** Checks a valid batch in place. Returns undefined when no check is needed, and the header fits the records. */
  check(batch: ProducedBatch, sampling: BatchSampling): CheckedRecords | undefined {
    const { records } = batch;
    const isTrusted = this.reasonToOpen(batch, sampling) === undefined;
    if (isTrusted && recordsFit(records)) return undefined;
    return checkRecords(records, batchPayload(records, 0, records.length), this.rulesFor(batch));
  }

  /** Decompresses if necessary and checks any other batch. Returns undefined when the batch is a sample and large. Clients take turns. */
  async validate(
    batch: ProducedBatch,
    reason: ValidationReason,
    sender: BatchSender,
  ): Promise<CheckedRecords | undefined> {
    const { compression, timers } = this.#options;
    const { topic, records } = batch;
    const place = { bytes: records, start: 0, length: records.length };
    const maxBytes = requestBytesMax(topic.config);
    const checkPayload = async (payload: Uint8Array): Promise<CheckedRecords> => {
      const check = new RecordCheck(records, payload, this.rulesFor(batch));
      while (!check.step(recordsPerTurn)) await timers.budget.nextSlice();
      return check.verdict();
    };
    const checkUsual = async (): Promise<CheckedRecords | undefined> => {
      const payload = await usualPayload(place, compression, maxBytes);
      return payload && checkPayload(payload);
    };
    const checkLarge = async (): Promise<CheckedRecords> =>
      sender.hasGivenUp()
        ? { refusal: givenUp, newestTimestamp: -1 }
        : withLargePayload(place, compression, maxBytes, checkPayload);
    try {
      const checked = await this.#limit.run(checkUsual, sender.client);
      if (checked !== undefined || reason === 'sample') return checked;
      return await inLargeTurn(compression, checkLarge, sender.client);
    } catch (error) {
      if (!(error instanceof DecompressionError)) throw error;
      if (reason === 'sample' && error.reason === 'too-large') return undefined;
      return { refusal: decompressionRefusal(error, records, maxBytes), newestTimestamp: -1 };
    }
  }
}
