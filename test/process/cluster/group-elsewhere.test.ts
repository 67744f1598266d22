/**
 * A group reads partitions of which its coordinator has no replica. The coordinator asks their leaders, so metrics, status and resets
 * are the same as for partitions of its own.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { Kafka, logLevel } from 'kafkajs';
import type { GroupPartition, GroupStatus } from '../../../common/admin-api/group-status.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';

const partitions = 6;
const records = 10;
const committed = 4;

let cluster: CaudalCluster;
/** Admin address of the coordinator. */
let admin: string;
before(async () => {
  cluster = await CaudalCluster.start(3);
  const kafka = new Kafka({ brokers: cluster.bootstrap.split(','), logLevel: logLevel.NOTHING });
  const client = kafka.admin();
  await client.connect();
  await client.createTopics({
    topics: [{ topic: 't', numPartitions: partitions, replicationFactor: 1 }],
    waitForLeaders: true,
  });
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: partitions * records }, (_, at) => ({
    partition: at % partitions,
    value: 'v',
    timestamp: String(1_000 + Math.floor(at / partitions)),
  }));
  await producer.send({ topic: 't', messages });
  await producer.disconnect();
  const offsets = Array.from({ length: partitions }, (_, partition) => ({
    partition,
    offset: `${committed}`,
  }));
  await client.setOffsets({ groupId: 'g', topic: 't', partitions: offsets });
  await client.disconnect();
  // No broker has the group while its coordinator moves.
  admin = (await eventually(coordinator, (address) => address !== undefined))!;
});
after(() => cluster?.remove());

async function groupOn(address: string): Promise<GroupStatus> {
  const response = await fetch(`http://${address}/v1/groups?group=g`);
  const { groups } = (await response.json()) as { readonly groups: readonly [GroupStatus] };
  return groups[0];
}

async function coordinator(): Promise<string | undefined> {
  for (const broker of cluster.brokers.values()) if ((await groupOn(broker.admin)).found) return broker.admin;
  return undefined;
}

async function partitionsNow(): Promise<readonly GroupPartition[]> {
  const group = await groupOn(admin);
  assert.ok(group.found);
  return group.partitions;
}

test('status and metrics have the lag of every partition', async () => {
  const all = await eventually(partitionsNow, (now) => now.every(({ endOffset }) => endOffset !== undefined));
  assert.deepEqual(
    all.map(({ partition, endOffset, lag }) => [partition, endOffset, lag.records]),
    Array.from({ length: partitions }, (_, partition) => [partition, records, records - committed]),
  );
  const text = await (await fetch(`http://${admin}/metrics`)).text();
  const lags = [...text.matchAll(/^kafka_consumergroup_lag\{.*topic="t".*\} (\d+)$/gm)].map(([, lag]) =>
    Number(lag),
  );
  assert.deepEqual(lags, Array<number>(partitions).fill(records - committed));
});

test('a reset finds the offsets of every partition', async () => {
  const cases = [
    [{ to: 'latest' }, records],
    [{ to: 'earliest' }, 0],
    [{ to: 'time', timeMs: 1_007 }, 7],
    [{ to: 'time', timeMs: 9_000 }, records],
    [
      {
        to: 'offsets',
        offsets: [...Array(partitions).keys()].map((partition) => ({ topic: 't', partition, offset: 99 })),
      },
      records,
    ],
  ] as const;
  for (const [request, expected] of cases) {
    const response = await fetch(`http://${admin}/v1/groups/g/reset`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(request),
    });
    const answer = (await response.json()) as { readonly offsets: readonly { readonly to: number }[] };
    assert.equal(response.status, 200, JSON.stringify(answer));
    assert.deepEqual(
      answer.offsets.map(({ to }) => to),
      Array<number>(partitions).fill(expected),
      JSON.stringify(request),
    );
    assert.ok((await partitionsNow()).every(({ committedOffset }) => committedOffset === expected));
  }
});
