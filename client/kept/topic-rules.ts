/** The settings of a topic that decide if it takes a kept record again. */
import { compressionCodec, type CompressionName } from '../../common/port/compression.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { batchHeaderBytes } from '../../common/protocol/record-batch.ts';
import { describeTopicConfigs } from '../admin/configs.ts';
import { encodeProduceBatch, type NewRecord, recordBytesBound } from '../batch-encoder.ts';
import { ApiError } from '../errors.ts';
import { largeRecordCodecs } from '../producer.ts';
import type { KeptReader } from './kept-export.ts';

const defaultTombstoneMs = 86_400_000;

export class KeptTopicRules {
  readonly #reader: KeptReader;
  readonly #values: ReadonlyMap<string, string | null>;

  private constructor(reader: KeptReader, values: ReadonlyMap<string, string | null>) {
    this.#reader = reader;
    this.#values = values;
  }

  static async read(reader: KeptReader, topic: string): Promise<KeptTopicRules> {
    const { cluster } = reader;
    const configs = await cluster
      .retry(() => describeTopicConfigs(cluster, [topic]))
      .catch((error: unknown) => {
        if (!(error instanceof ApiError && error.code === errorCode.TOPIC_AUTHORIZATION_FAILED)) throw error;
      });
    return new KeptTopicRules(reader, new Map(configs?.get(topic)?.map(({ name, value }) => [name, value])));
  }

  /** A client that may write need not have the right to read settings. */
  get areKnown(): boolean {
    return this.#values.size > 0;
  }

  get mayBeCompacted(): boolean {
    return this.#values.get('cleanup.policy')?.includes('compact') ?? true;
  }

  get tombstoneMs(): number {
    return Number(this.#values.get('delete.retention.ms') ?? defaultTombstoneMs);
  }

  /** Returns the name of the setting for which the topic would refuse this record. */
  async obstacleTo(record: NewRecord): Promise<string | undefined> {
    if (record.key === null && this.areKnown && this.mayBeCompacted) return 'cleanup.policy';
    if (record.timestamp >= 0 && this.#values.get('message.timestamp.type') === 'CreateTime') {
      const ageMs = this.#reader.cluster.ports.clock.wall() - record.timestamp;
      const setting = ageMs > 0 ? 'message.timestamp.before.max.ms' : 'message.timestamp.after.max.ms';
      if (Math.abs(ageMs) > this.#limit(setting)) return setting;
    }
    return (await this.#fits(record)) ? undefined : 'max.message.bytes';
  }

  #limit(setting: string): number {
    return Number(this.#values.get(setting) ?? Infinity);
  }

  async #fits(record: NewRecord): Promise<boolean> {
    const bytesMax = this.#limit('max.message.bytes');
    if (batchHeaderBytes + recordBytesBound(record) <= bytesMax) return true;
    const fitsWith = async (codec: CompressionName): Promise<boolean> =>
      (await encodeProduceBatch([record], { codec, producer: undefined }, this.#reader)).length <= bytesMax;
    // The limit also applies after the broker has changed the codec.
    const stored = this.#values.get('compression.type')?.replace('uncompressed', 'none') ?? 'producer';
    if (Object.hasOwn(compressionCodec, stored) && !(await fitsWith(stored as CompressionName))) return false;
    for (const codec of ['none', ...largeRecordCodecs] as const) if (await fitsWith(codec)) return true;
    return false;
  }
}
