/** Applications that make a new producer for each record, or a new transactional id for each job. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { transactionTopicName } from '../../../broker/host/coordinator/internal-topics.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  initProducerIdApi,
  initProducerIdRequest,
} from '../../../common/protocol/generated/init-producer-id.ts';
import { produceApi } from '../../../common/protocol/generated/produce.ts';
import { batchOf, record } from '../wire/batch.ts';
import { WireClient } from '../wire/client.ts';
import { WireConnection } from '../wire/connection.ts';
import { RawProducer } from '../wire/raw-producer.ts';
import { produceOf } from '../wire/requests.ts';
import type { Accident, LimitedCluster, Outcome } from './accident.ts';

const leak = { clientId: 'leaking-application' };
const refusals = new Set(['NOT_ENOUGH_REPLICAS', 'COORDINATOR_LOAD_IN_PROGRESS']);
/** These are no attempts, because no budget has seen them. */
const wrongLeaderErrors = new Set([
  'UNKNOWN_TOPIC_OR_PARTITION',
  'NOT_LEADER_OR_FOLLOWER',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
]);
const searchesMax = 100;

/** One request to the leader of these partitions. Resolves to the error code of each attempt in it. */
type LeakStep = (connection: WireConnection, partitions: readonly number[]) => Promise<readonly number[]>;

interface LeakPlan {
  readonly topic: string;
  readonly count: number;
  readonly connections: number;
  /** The requests that a connection sends at once. */
  readonly pipelined: number;
  /** A connection ends when all its requests of one round are refused. Each further round would be held for seconds. */
  readonly givesUp?: boolean;
}

/** Each connection has its own part of the attempts. Otherwise the quick refusals of one broker would use them up. */
async function repeatAtLeaders(cluster: LimitedCluster, plan: LeakPlan, step: LeakStep): Promise<Outcome> {
  const firstRoute = await cluster.client.routeWhenReady(plan.topic);
  let served = 0;
  const repeat = async (index: number): Promise<void> => {
    let { partitions } = firstRoute;
    let left = plan.count / plan.connections;
    for (let searches = 0; searches < searchesMax; searches++) {
      const { leaderId } = partitions[index % partitions.length]!;
      const led = partitions.filter((one) => one.leaderId === leaderId).map(({ partition }) => partition);
      const connection = await WireConnection.connect(cluster.brokers[leaderId - 1]!.peer.bootstrap);
      let isLeader = true;
      while (left > 0 && isLeader) {
        const steps = Array.from({ length: plan.pipelined }, () => step(connection, led));
        const names = (await Promise.all(steps)).flat().map((code) => errorName(code));
        const attempts = names.filter((name) => !wrongLeaderErrors.has(name));
        for (const name of attempts) assert.ok(name === 'NONE' || refusals.has(name), name);
        served += attempts.filter((name) => name === 'NONE').length;
        left -= attempts.length;
        isLeader = attempts.length === names.length;
        if (plan.givesUp === true && names.every((name) => refusals.has(name))) left = 0;
      }
      await connection.close();
      if (left <= 0) return;
      await sleep(500);
      ({ partitions } = await cluster.client.routeWhenReady(plan.topic));
    }
    assert.fail(`${plan.topic} has no stable leaders`);
  };
  await Promise.all(Array.from({ length: plan.connections }, (_, index) => repeat(index)));
  return { served, end: () => undefined };
}

/** To be fast, it invents its ids, and a request has the batches of 16 producers. */
export const leakedProducers: Accident = async (cluster, count, onBegin) => {
  const topic = 'leaked-producers';
  await cluster.createTopic(topic, 48);
  onBegin?.();
  const records = [record('x', { timestamp: Date.now() })];
  let nextId = 1_000_000;
  return repeatAtLeaders(
    cluster,
    { topic, count, connections: 48, pipelined: 8, givesUp: true },
    async (connection, led) => {
      const batches = led.map((index) => ({
        index,
        records: batchOf(records, { producerId: nextId++, producerEpoch: 0, baseSequence: 0 }),
      }));
      const { responses } = await connection.request(produceApi, 9, produceOf(topic, batches), leak);
      return responses[0]!.partitionResponses.map(({ errorCode }) => errorCode);
    },
  );
};

/** Long names fill the budget with fewer requests. Above 16,383 characters, V8 hashes only their length. */
export const leakedIdsOfLength =
  (nameLength: number): Accident =>
  async (cluster, count, onBegin) => {
    const client = await WireClient.connect(cluster.brokers[0]!.peer.bootstrap);
    await new RawProducer(client, 'first').findCoordinator();
    await client.close();
    const topic = transactionTopicName;
    const { length } = (await cluster.client.routeWhenReady(topic)).partitions;
    onBegin?.();
    let next = 0;
    const newName = (): string => `-job-${next++}`.padStart(nameLength, 'x');
    return repeatAtLeaders(
      cluster,
      { topic, count, connections: Math.min(450, Math.ceil(count / 50)), pipelined: 1 },
      async (connection, led) => {
        let transactionalId = newName();
        while (!led.includes(coordinatorPartition(transactionalId, length))) transactionalId = newName();
        const request = initProducerIdRequest({ transactionalId, transactionTimeoutMs: 60_000 });
        return [(await connection.request(initProducerIdApi, 4, request, leak)).errorCode];
      },
    );
  };
