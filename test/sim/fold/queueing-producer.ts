/**
 * A producer that behaves like the Java client. A record gets its partition when it is queued, and never another one. Five batches of a
 * partition are in flight. Each error that would fail a send of a real client fails the run. Some responses are dropped, so that retries
 * cross the boundaries of a fold.
 */
import assert from 'node:assert/strict';
import type { Prng } from '../../../common/base/prng.ts';
import { isPeerFailure, PeerConnection, type PeerPorts } from '../../../common/peer/peer-connection.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { metadataApi, metadataRequest } from '../../../common/protocol/generated/metadata.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { orders, type ScriptedCluster } from '../scenario/scripted-cluster.ts';
import { brokerPort } from '../world/sim-broker.ts';
import { askOn, type SingleRequest } from '../world/sim-request.ts';
import { requestOf, type Sender, type Sent } from './folding-topic.ts';
import { type ClientAge, TransactionControl } from './transaction-control.ts';

export interface ProducerPlan {
  readonly cluster: ScriptedCluster;
  /** Unique in the run. */
  readonly number: number;
  /** Undefined: only idempotent. */
  readonly transactions: ClientAge | undefined;
  readonly writesTombstones: boolean;
}

/** A record whose send has succeeded. */
export interface Written extends Sent {
  readonly key: string;
  isAborted: boolean;
}

const inFlightMax = 5;
const keys = 24;
/** A queued batch whose partition is not listed for this time expires. */
const deliveryTimeoutMs = 15_000;
const noResponse = 'no response';

const retriable: ReadonlySet<string> = new Set([
  noResponse,
  'NOT_LEADER_OR_FOLLOWER',
  'NOT_ENOUGH_REPLICAS',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'REQUEST_TIMED_OUT',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'CONCURRENT_TRANSACTIONS',
]);

export class QueueingProducer {
  readonly #plan: ProducerPlan;
  readonly #ports: PeerPorts;
  readonly #prng: Prng;
  readonly #connections = new Map<number, Promise<PeerConnection>>();
  readonly #sequences = new Map<number, number>();
  #leaders: readonly number[] = [];
  #isStopping = false;
  /** In the order of the sends. */
  readonly written: Written[] = [];
  readonly ended: Promise<void>;

  constructor(plan: ProducerPlan) {
    const { world } = plan.cluster;
    this.#plan = plan;
    this.#ports = world.machine(`10.0.1.${plan.number}`).ports;
    this.#prng = world.prng.fork();
    this.ended = this.#run();
    world.watch(this.ended);
  }

  /** Resolves when all queued records are written. */
  stop(): Promise<void> {
    this.#isStopping = true;
    return this.ended;
  }

  async #run(): Promise<void> {
    const { cluster, number, transactions } = this.#plan;
    const control =
      transactions && (await TransactionControl.init(cluster.client.cluster, `txn-${number}`, transactions));
    while (this.#leaders.length === 0) await this.#refresh();
    while (!this.#isStopping) {
      const records: Written[] = [];
      for (let rounds = control ? this.#prng.between(1, 3) : 1; rounds > 0; rounds--) {
        records.push(...(await this.#sendSome(control)));
        await cluster.world.sleep(this.#prng.between(50, 700));
        if (this.#prng.chance(0.2)) await this.#refresh();
      }
      if (control === undefined) continue;
      const commits = this.#prng.chance(0.7);
      for (const record of records) record.isAborted = !commits;
      await control.end(commits);
      if (transactions === 'new') this.#sequences.clear();
    }
  }

  async #sendSome(control: TransactionControl | undefined): Promise<Written[]> {
    const sender = control?.sender ?? { producerId: 1_000_000 + this.#plan.number, producerEpoch: 0 };
    const records = Array.from({ length: this.#prng.between(2, 9) }, () => this.#queue(sender));
    const queues = Map.groupBy(records, ({ partition }) => partition);
    for (const partition of queues.keys()) await control?.add(partition);
    await Promise.all(Array.from(queues, ([partition, queue]) => this.#drain(partition, queue)));
    return records;
  }

  #queue(sender: Sender): Written {
    const { number, writesTombstones } = this.#plan;
    // Some keys are rare, so that a copy must bring them.
    const hash = Math.min(this.#prng.below(keys), this.written.length < 40 ? keys : this.#prng.below(keys));
    const partition = hash % this.#leaders.length;
    const sequence = this.#sequences.get(partition) ?? 0;
    this.#sequences.set(partition, sequence + 1);
    const value = writesTombstones && this.#prng.chance(0.15) ? null : `${number}.${this.written.length}`;
    const record = { partition, key: `${number}/${hash}`, value, sender, sequence, isAborted: false };
    this.written.push(record);
    return record;
  }

  async #drain(partition: number, queue: Written[]): Promise<void> {
    const { cluster, number, transactions } = this.#plan;
    let listedAt = cluster.nowMs;
    while (queue.length > 0) {
      const leader = this.#leaders[partition];
      if (leader !== undefined) listedAt = cluster.nowMs;
      assert.ok(
        cluster.nowMs - listedAt < deliveryTimeoutMs,
        `producer ${number} has lost partition ${partition}`,
      );
      const results = await Promise.all(
        queue.slice(0, inFlightMax).map((one) => this.#send(leader ?? -1, one)),
      );
      // The Java client repeats a batch behind one that its coordinator has delayed.
      const judged = transactions ? results.filter((result) => result !== 'NONE').slice(0, 1) : results;
      const fatal = judged.find((result) => result !== 'NONE' && !retriable.has(result));
      assert.equal(
        fatal,
        undefined,
        `producer ${number} got ${results.join(', ')} for partition ${partition}`,
      );
      const dropsResponses = this.#prng.chance(0.1);
      const failed = dropsResponses ? 0 : results.findIndex((result) => result !== 'NONE');
      queue.splice(0, failed < 0 ? results.length : failed);
      if (failed < 0) continue;
      await cluster.world.sleep(this.#prng.between(50, dropsResponses ? 2_000 : 300));
      await this.#refresh();
    }
  }

  async #send(leader: number, sent: Sent): Promise<string> {
    const request = requestOf(sent, this.#plan.cluster.nowMs);
    const response = await this.#ask(leader, {
      api: produceApi,
      version: sent.sender?.version ?? 12,
      request,
    });
    return response ? errorName(response.responses[0]!.partitionResponses[0]!.errorCode) : noResponse;
  }

  async #refresh(): Promise<void> {
    const asked = {
      api: metadataApi,
      version: 12,
      request: metadataRequest({ topics: null }),
      timeoutMs: 1_000,
    };
    const response = await this.#ask(this.#prng.between(1, 3), asked);
    const topic = response?.topics.find(({ name }) => name === orders);
    if (topic !== undefined) this.#leaders = topic.partitions.map(({ leaderId }) => leaderId);
  }

  async #ask<Request, Response>(
    id: number,
    asked: SingleRequest<Request, Response>,
  ): Promise<Response | undefined> {
    if (id < 0) return undefined;
    const target = { host: this.#plan.cluster.machine(id).address, port: brokerPort, timeoutMs: 1_000 };
    const opened = this.#connections.get(id) ?? PeerConnection.open(this.#ports, target, 'producer');
    this.#connections.set(id, opened);
    try {
      return await askOn(await opened, asked);
    } catch (error) {
      if (!isPeerFailure(error)) throw error;
      if (this.#connections.get(id) === opened) this.#connections.delete(id);
      return undefined;
    }
  }
}
