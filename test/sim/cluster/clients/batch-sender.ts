/** Makes the batches of one producer, and sends them. Each producer has its own keys. */
import type { Connection } from '../../../../client/connection.ts';
import type { Prng } from '../../../../common/base/prng.ts';
import { produceApi } from '../../../../common/protocol/generated/produce.ts';
import { attribute } from '../../../../common/protocol/record-batch.ts';
import { batchOf } from '../../../support/wire/batch.ts';
import { produceOf } from '../../../support/wire/requests.ts';
import type { WireIdentity } from '../../../support/wire/transaction-requests.ts';
import { simEpochMs } from '../../world/sim-clock.ts';
import {
  nameOf,
  type RecordContent,
  type SentBatch,
  type SentTransaction,
  type TopicPlace,
} from '../model/sent-records.ts';
import type { ClientScene } from './client-scene.ts';
import { throwIfFailed } from './routed-client.ts';

export interface BatchHeading extends WireIdentity {
  readonly baseSequence: number;
  readonly transactionalId: string | null;
  /** Of Produce. */
  readonly version: number;
}

const recordsMax = 14;
/** Timestamps are not in order. */
const backdatedMsMax = 1_000;
const largeBytesMax = 40_000;

export class BatchSender {
  readonly #scene: ClientScene;
  readonly #writer: string;
  readonly #prng: Prng;
  /** By partition, the keys that may get another value. */
  readonly #keys = new Map<string, string[]>();
  #count = 0;

  constructor(scene: ClientScene, writer: string, prng: Prng) {
    this.#scene = scene;
    this.#writer = writer;
    this.#prng = prng;
  }

  make(place: TopicPlace, transaction?: SentTransaction): SentBatch {
    const keys = this.#keys.get(nameOf(place)) ?? [];
    this.#keys.set(nameOf(place), keys);
    const contents = Array.from({ length: this.#prng.between(1, recordsMax) }, () => this.#content(keys));
    return this.#scene.history.send({ place, writer: this.#writer, transaction }, contents);
  }

  /** No later batch has a key of this one. */
  retireKeys({ place, records }: SentBatch): void {
    const keys = this.#keys.get(nameOf(place))!;
    this.#keys.set(
      nameOf(place),
      keys.filter((key) => !records.some((record) => record.key === key)),
    );
  }

  /** Sends one request, and resolves with the base offset. */
  async send(connection: Connection, batch: SentBatch, heading: BatchHeading): Promise<number> {
    const { transactionalId, version, producerId, producerEpoch, baseSequence } = heading;
    const { place } = batch;
    const records = batch.records.map(({ id, key, value, timestamp }) => ({
      offset: 0,
      timestamp,
      key: Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      headers: [{ key: 'id', value: Buffer.from(id) }],
    }));
    const attributes = transactionalId === null ? 0 : attribute.transactional;
    const bytes = batchOf(records, { producerId, producerEpoch, baseSequence, attributes });
    batch.bytes = bytes.length;
    batch.attempts++;
    batch.brokers.add(connection.address);
    const request = produceOf(place.topic, bytes, {
      partition: place.partition,
      transactionalId,
      timeoutMs: 2_500,
    });
    const { responses } = await connection.request(produceApi, request, { versionMax: version });
    const answer = responses[0]!.partitionResponses[0]!;
    throwIfFailed(answer.errorCode, nameOf(place));
    this.#scene.history.sawStart(place, answer.logStartOffset);
    return answer.baseOffset;
  }

  /** Most keys are written only once or twice, so that no later record hides a missing one. */
  #content(keys: string[]): RecordContent {
    const prng = this.#prng;
    const number = this.#count++;
    const [known] = prng.chance(0.5) ? keys.splice(prng.below(keys.length + 1), 1) : [];
    const key = known ?? `${this.#writer}-key-${number}`;
    const isLarge = this.#scene.has('large records') && prng.chance(0.02);
    const text = `value-${number}`.padEnd(isLarge ? prng.below(largeBytesMax) : 0, 'x');
    const value = known !== undefined && prng.chance(0.4) ? null : text;
    if (value !== null || prng.chance(0.2)) keys.push(key);
    const agoMs = prng.chance(0.2) ? prng.below(backdatedMsMax) : 0;
    return { key, value, timestamp: Math.floor(simEpochMs + this.#scene.world.timers.nowMs) - agoMs };
  }
}
