/** The topic of a scenario, with the requests that fold it, write to it and read it. */
// A simulation does not wait for files, so this module must be loaded before the first fold.
import '../../../broker/features/folds/fold-work.ts';
import assert from 'node:assert/strict';
import { errorName } from '../../../common/protocol/error-codes.ts';
import type { Fold, FoldPhase } from '../../../common/protocol/fold.ts';
import { createPartitionsApi } from '../../../common/protocol/generated/create-partitions.ts';
import { createTopicsApi } from '../../../common/protocol/generated/create-topics.ts';
import { foldPartitionsApi } from '../../../common/protocol/generated/fold-partitions.ts';
import { produceApi, type ProduceRequest } from '../../../common/protocol/generated/produce.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import type { WireIdentity } from '../../support/wire/transaction-requests.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { createTopicsOf, produceOf } from '../../support/wire/requests.ts';
import { offsetAfter, offsetOrError, recordsIn, shownBatches } from '../../support/wire/responses.ts';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simEpochMs } from '../world/sim-clock.ts';

export const graceMs = 20_000;

/** A producer. Without a transactional id, it is only idempotent. */
export interface Sender extends WireIdentity {
  readonly transactionalId?: string;
  /** Of Produce. From 12 on, the producer does not add partitions to its transaction itself. */
  readonly version?: number;
}

export interface Sent {
  readonly partition: number;
  readonly key?: string;
  readonly value: string | null;
  readonly sender?: Sender | undefined;
  readonly sequence?: number;
}

export interface ReadRecord {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

export interface ReadRecords {
  readonly error: string;
  readonly records: readonly ReadRecord[];
  readonly nextOffset: number;
}

export function requestOf(
  { partition, key, value, sender, sequence = 0 }: Sent,
  nowMs: number,
): ProduceRequest {
  const transactionalId = sender?.transactionalId ?? null;
  const header = sender && {
    producerId: sender.producerId,
    producerEpoch: sender.producerEpoch,
    baseSequence: sequence,
    attributes: transactionalId === null ? 0 : attribute.transactional,
  };
  const one = record(value, { key: Buffer.from(key ?? 'key'), timestamp: Math.floor(simEpochMs + nowMs) });
  return produceOf(orders, batchOf([one], header), { partition, transactionalId, timeoutMs: 4_000 });
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

export class FoldingTopic {
  readonly #actors: Actors;

  private constructor(actors: Actors) {
    this.#actors = actors;
  }

  /** `replicas` has the brokers of each partition, the leader first. */
  static async create(
    actors: Actors,
    replicas: readonly (readonly number[])[],
    configs: Readonly<Record<string, string | number>> = {},
  ): Promise<FoldingTopic> {
    const all = { 'caudal.fold.grace.ms': graceMs, 'min.insync.replicas': 2, ...configs };
    await actors.admin.client.askAdmin(createTopicsApi, createTopicsOf([orders], { replicas, configs: all }));
    await actors.cluster.until(() => actors.cluster.isInSync(orders));
    return new FoldingTopic(actors);
  }

  get fold(): Fold | undefined {
    return this.#actors.cluster.image.topics.visibleByName.get(orders)?.fold;
  }

  leaderOf(partition: number): number {
    return this.#actors.cluster.partitions()[partition]?.leader ?? -1;
  }

  /** True if the leader of the partition has no open transaction. */
  isStable(partition: number): boolean {
    const replica = this.#actors.cluster.replica(this.leaderOf(partition), orders, partition);
    return replica.lastStableOffset === replica.stored.log.logEndOffset;
  }

  /** The connection of the administrator may be to a broker that was killed. */
  #ask<Request, Response>(api: Api<Request, Response>, request: Request): Promise<Response> {
    const { client } = this.#actors.admin;
    return client.retry(() => client.askAdmin(api, request));
  }

  /** A scenario compares the bytes of all replicas at its end. They differ after compaction or retention, so such a topic is deleted. */
  async delete(): Promise<void> {
    const { admin } = this.#actors;
    await admin.client.retry(() => admin.deleteTopic());
  }

  /** Returns the name of the error code, with its message. */
  async askFold(count: number, drainUntilMs = -1, validateOnly = false): Promise<string> {
    const request = { name: orders, count, drainUntilMs, approvedGroups: [], validateOnly };
    const response = await this.#ask(foldPartitionsApi, request);
    return `${errorName(response.errorCode)} ${response.errorMessage ?? ''}`.trim();
  }

  async askGrowth(count: number): Promise<string> {
    const request = {
      topics: [{ name: orders, count, assignments: null }],
      timeoutMs: 10_000,
      validateOnly: false,
    };
    const { results } = await this.#ask(createPartitionsApi, request);
    return errorName(results[0]!.errorCode);
  }

  /** Resolves when all running brokers, or these, know the phase. */
  until(phase: FoldPhase, ids?: readonly number[]): Promise<void> {
    const { cluster } = this.#actors;
    const knows = (id: number): boolean =>
      cluster.broker(id).metadata.image().topics.visibleByName.get(orders)?.fold?.phase === phase;
    return cluster.until(() => (ids ?? [...cluster.brokers.keys()]).every(knows));
  }

  async change(count: number, phase: FoldPhase, drainUntilMs = -1): Promise<void> {
    assert.equal(await this.askFold(count, drainUntilMs), 'NONE');
    await this.until(phase);
  }

  /** Kills the leader of a partition, and starts it again when another broker leads. */
  async failOver(partition: number): Promise<void> {
    const { cluster } = this.#actors;
    const leader = this.leaderOf(partition);
    cluster.kill(leader);
    await cluster.until(() => ![leader, -1].includes(this.leaderOf(partition)));
    await cluster.start([leader]);
    await cluster.untilWhole();
  }

  /** Sends one record once. Returns its offset, or the name of the error code. */
  async send(sent: Sent): Promise<number | string> {
    const { cluster, client } = this.#actors;
    const asked = {
      api: produceApi,
      version: sent.sender?.version ?? 12,
      request: requestOf(sent, cluster.nowMs),
    };
    const leader = this.leaderOf(sent.partition);
    assert.ok(leader >= 0, `a client writes to partition ${sent.partition}, which has no leader`);
    const { responses } = await client.ask(leader, asked);
    return offsetOrError(responses[0]!.partitionResponses[0]!);
  }

  /** Fetches with read_committed. */
  async read(partition: number, from = 0, maxWaitMs = 0): Promise<ReadRecords> {
    const leader = this.#actors.client.at(this.leaderOf(partition), 3_000);
    const answer = await leader.fetchPartition(orders, {
      partition,
      offset: from,
      partitionMaxBytes: 1 << 20,
      isolationLevel: 1,
      maxWaitMs,
    });
    const records = shownBatches(answer)
      .flatMap(recordsIn)
      .map(({ offset, key, value }) => ({ offset, key: text(key!), value: value && text(value) }));
    return { error: errorName(answer.errorCode), records, nextOffset: offsetAfter(answer) ?? from };
  }

  /** All committed records of a partition, from its log start. */
  async records(partition: number): Promise<readonly ReadRecord[]> {
    const all: ReadRecord[] = [];
    let offset: number = this.#actors.cluster.log(this.leaderOf(partition), orders, partition).logStartOffset;
    for (;;) {
      const { error, records, nextOffset } = await this.read(partition, offset);
      assert.equal(error, 'NONE');
      if (nextOffset === offset) return all;
      all.push(...records);
      offset = nextOffset;
    }
  }

  async values(partition: number): Promise<readonly (string | null)[]> {
    return (await this.records(partition)).map(({ value }) => value);
  }
}
