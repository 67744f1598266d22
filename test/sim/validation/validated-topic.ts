/** The topic `orders` on three simulated brokers with a registry, and single requests to both. */
import assert from 'node:assert/strict';
import type { RegistryRequest, RegistryResponse } from '../../../broker/features/registry/rules/api.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import type { ProduceResponsePartitionResponse } from '../../../common/protocol/generated/produce.ts';
import type { KafkaRecord } from '../../../common/protocol/record.ts';
import { type BatchFields, batchOf, record } from '../../support/wire/batch.ts';
import type { FoldingTopic } from '../fold/folding-topic.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

export interface WriteOptions {
  readonly partition?: number;
  readonly version?: number;
  readonly transactionalId?: string;
}

export class ValidatedTopic {
  readonly #actors: Actors;
  readonly folding: FoldingTopic;

  constructor(actors: Actors, folding: FoldingTopic) {
    this.#actors = actors;
    this.folding = folding;
  }

  /** The number of records in a partition, with the markers of transactions. */
  length(partition = 0): number {
    return this.#actors.cluster.log(this.folding.leaderOf(partition), orders, partition).logEndOffset;
  }

  ask(request: RegistryRequest, broker = 1): Promise<RegistryResponse> {
    return this.#actors.cluster
      .broker(broker)
      .registry!.handle(request, { principal: 'User:app', host: '10.0.0.9' });
  }

  /** Registers an Avro record whose fields are integers. Returns its id. */
  async register(subject: string, fieldNames: readonly string[] = ['id'], broker = 1): Promise<number> {
    const fields = fieldNames.map((name) => ({ name, type: 'int', default: 0 }));
    const schema = JSON.stringify({ type: 'record', name: 'shop.Order', fields });
    const { status, body } = await this.ask({ operation: 'register', subject, body: { schema } }, broker);
    assert.equal(status, 200, JSON.stringify(body));
    return (body as { id: number }).id;
  }

  batch(values: readonly (Uint8Array | string | null | KafkaRecord)[], fields: BatchFields = {}): Uint8Array {
    const timestamp = Math.floor(this.#actors.cluster.machine(1).clock.wall());
    const isRecord = (value: unknown): value is KafkaRecord => Object.hasOwn(value ?? {}, 'headers');
    return batchOf(
      values.map((value) => ({ ...(isRecord(value) ? value : record(value)), timestamp })),
      fields,
    );
  }

  answerTo(records: Uint8Array, options: WriteOptions = {}): Promise<ProduceResponsePartitionResponse> {
    const { partition = 0, version = 12, transactionalId = null } = options;
    const leader = this.#actors.client.at(this.folding.leaderOf(partition), 30_000);
    return leader.produce(orders, records, { partition, version, transactionalId });
  }

  /** Returns the offset of the batch, or the name of the error code. */
  async write(records: Uint8Array, options: WriteOptions = {}): Promise<number | string> {
    const { errorCode, baseOffset } = await this.answerTo(records, options);
    return errorCode === 0 ? baseOffset : errorName(errorCode);
  }

  /** Resolves when the brokers know the setting. */
  async set(name: string, value: string): Promise<void> {
    await this.#actors.admin.set('topic', name, value);
    await this.#actors.cluster.world.sleep(500);
  }
}
