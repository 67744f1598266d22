// Recompresses produced batches for topics whose `compression.type` differs from the codec of the batch. Records and all other
// header fields are unchanged, so offsets, timestamps and producer sequences are too.
//
// This is the first step of a request, so every later step sees the batch as it will be stored. The caller has validated the header
// and the checksum, because the new checksum would hide damage.
//
// Limits: the number of concurrent batches, `max.decompressed.message.bytes` for each, and `requestBytesMax` for all results of one
// request, which stay in memory until the append. The first batch may exceed the last limit, since a topic may allow larger
// batches.

import type { ClientKey } from '../../../budget/client-key.ts';
import type { TopicConfig } from '../../../core/config/config-tables.ts';
import type { BatchRefusal } from '../../../log/batch/batch-validation.ts';
import { decompressedPayload, requestBytesMax } from '../../../log/batch/decompressed-payload.ts';
import type { Crc32c } from '../../../../common/port/checksum.ts';
import {
  type Compression,
  type CompressionCodec,
  compressionCodec,
  DecompressionError,
} from '../../../../common/port/compression.ts';
import type { ProduceRequestPartitionData } from '../../../../common/protocol/generated/produce.ts';
import { batchCodec, crcStart, setBatchCrc, withCodec } from '../../../../common/protocol/record-batch.ts';
import { ConcurrencyLimit } from '../../../../common/flow/concurrency-limit.ts';

export interface RecompressionOptions {
  readonly compression: Compression;
  readonly crc32c: Crc32c;
  /** Maximum number of batches that are recompressed concurrently. */
  readonly batchesMax: number;
  /** Total size of the recompressed batches of one request. */
  readonly requestBytesMax: number;
}

/** A valid batch of a Produce request whose topic uses another codec. */
export interface BatchInOtherCodec {
  readonly config: TopicConfig;
  readonly data: ProduceRequestPartitionData;
}

export interface RecompressedBatch {
  /** Size as the client sent it. */
  readonly receivedBytes: number;
  /** Set when the batch could not be recompressed. */
  readonly refusal: BatchRefusal | undefined;
}

export type RecompressedBatches = ReadonlyMap<ProduceRequestPartitionData, RecompressedBatch>;

/** The codec of a topic; undefined when producers choose it. */
function codecOfTopic({ compressionType }: TopicConfig): CompressionCodec | undefined {
  if (compressionType === 'producer') return undefined;
  return compressionType === 'uncompressed' ? compressionCodec.none : compressionCodec[compressionType];
}

function levelOfTopic(config: TopicConfig): number | undefined {
  if (config.compressionType === 'gzip') return config.compressionGzipLevel;
  return config.compressionType === 'zstd' ? config.compressionZstdLevel : undefined;
}

/** True if the topic stores `batch` in another codec. */
export function isInOtherCodec(config: TopicConfig, batch: Uint8Array): boolean {
  const codec = codecOfTopic(config);
  return codec !== undefined && codec !== batchCodec(batch, 0);
}

const noRoom: BatchRefusal = {
  fault: 'too-large',
  message:
    'the batches of this request are too large after recompression for their topics; send fewer batches per request',
};

export class Recompression {
  readonly #options: RecompressionOptions;
  readonly #limit: ConcurrencyLimit;
  readonly #requests: ConcurrencyLimit;

  constructor(options: RecompressionOptions) {
    this.#options = options;
    this.#limit = new ConcurrencyLimit(options.batchesMax);
    this.#requests = new ConcurrencyLimit(options.batchesMax);
  }

  /**
   * Replaces batches of one request by recompressed ones, in newly allocated memory. Clients take turns with whole requests. With turns of
   * one batch, the requests of all clients would hold their results at once.
   */
  async replace(batches: readonly BatchInOtherCodec[], client: ClientKey): Promise<RecompressedBatches> {
    const recompressed = new Map<ProduceRequestPartitionData, RecompressedBatch>();
    let room = this.#options.requestBytesMax;
    const replaceOne = async ({ config, data }: BatchInOtherCodec): Promise<void> => {
      const records = data.records as Uint8Array;
      const result = room > 0 ? await this.#recompress(config, records) : noRoom;
      const isBatch = result instanceof Uint8Array;
      const isFirst = room === this.#options.requestBytesMax;
      if (isBatch) room -= result.length;
      const refusal = isBatch ? (room < 0 && !isFirst ? noRoom : undefined) : result;
      if (isBatch && refusal === undefined) data.records = result;
      recompressed.set(data, { receivedBytes: records.length, refusal });
    };
    const replaceAll = (): Promise<unknown> =>
      Promise.all(batches.map((batch) => this.#limit.run(() => replaceOne(batch), client)));
    await this.#requests.run(replaceAll, client);
    return recompressed;
  }

  async #recompress(config: TopicConfig, batch: Uint8Array): Promise<Uint8Array | BatchRefusal> {
    const { compression, crc32c } = this.#options;
    const codec = codecOfTopic(config) ?? batchCodec(batch, 0);
    const place = { bytes: batch, start: 0, length: batch.length };
    try {
      const payload = await decompressedPayload(place, compression, requestBytesMax(config));
      const stored = await compression.compress(codec, payload, levelOfTopic(config));
      const changed = withCodec(batch, codec, stored);
      setBatchCrc(changed, 0, crc32c(changed, crcStart, changed.length));
      return changed;
    } catch (error) {
      if (!(error instanceof DecompressionError)) throw error;
      return { fault: 'invalid-record', message: `the batch cannot be decompressed: ${error.message}` };
    }
  }
}
