// Behaviour that monitoring tools for groups depend on, on Caudal and Apache Kafka. KEDA and the kafka exporter compute the correct
// lag, and -1 without a commit. Groups can be listed by state and type. A committed offset never exceeds an end offset that is read
// later, and the high watermark never decreases.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  describeGroupsApi,
  describeGroupsRequest,
} from '../../../common/protocol/generated/describe-groups.ts';
import { listGroupsApi, listGroupsRequest } from '../../../common/protocol/generated/list-groups.ts';
import { goDriver } from '../../support/programs/go.ts';
import { JsonLines } from '../../support/json-lines.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { memberKinds } from '../groups/members.ts';
import { batchOf, batchOfBytes, record } from '../../support/wire/batch.ts';
import { brokerOfFile, eventually } from '../../support/brokers/peer-fixture.ts';

const skip = await skipWithout('go');
const broker = brokerOfFile({ 'group.initial.rebalance.delay.ms': '0' });

async function filledTopic(counts: readonly number[]): Promise<string> {
  const topic = await broker().topic({ partitions: counts.length });
  for (const [partition, count] of counts.entries())
    for (let written = 0; written < count; written++)
      await broker().client.append(topic, batchOf([record('value')]), partition);
  return topic;
}

type Pair = readonly [committed: number, lag: number];
type Lags = Readonly<Record<string, Readonly<Record<string, Pair>>>>;

async function withMonitor(
  work: (ask: (question: object) => Promise<unknown>) => Promise<void>,
): Promise<void> {
  const lines = new JsonLines(await goDriver('lag-monitors'), [broker().peer.bootstrap]);
  const ask = async (question: object): Promise<unknown> => {
    const { result, error } = await lines.ask({ ...question }, 60_000);
    assert.equal(error, undefined, JSON.stringify(error));
    return result;
  };
  try {
    await work(ask);
  } finally {
    await lines.close();
  }
}

test('KEDA (sarama with protocol 1.0.0) computes the lag, and -1 without a committed offset', {
  skip,
}, async () => {
  const topic = await filledTopic([5, 3, 4]);
  await broker().client.mustCommit('scaled', topic, [2, 3, undefined]);
  await withMonitor(async (ask) => {
    const keda = async (groupId: string, more: object = {}): Promise<Lags> =>
      ((await ask({ op: 'keda', groupId, topics: [topic], ...more })) as { lags: Lags }).lags;
    assert.deepEqual(await keda('scaled'), { [topic]: { 0: [2, 3], 1: [3, 0], 2: [-1, 1] } });
    assert.deepEqual(await keda('scaled', { reset: 'earliest' }), {
      [topic]: { 0: [2, 3], 1: [3, 0], 2: [-1, 4] },
    });
    // An unknown group is no error, so a consumer that never ran can be scaled up from zero.
    const never = await keda('never-was', { reset: 'earliest' });
    assert.deepEqual(never, { [topic]: { 0: [-1, 5], 1: [-1, 3], 2: [-1, 4] } });
    // Without a topic, KEDA requests all topics of the group.
    assert.deepEqual(await keda('scaled', { topics: [] }), { [topic]: { 0: [2, 3], 1: [3, 0], 2: [-1, 1] } });
  });
});

test('KEDA sees no committed offset after a topic was deleted and recreated', { skip }, async () => {
  const topic = await filledTopic([2]);
  const { client } = broker();
  await client.mustCommit('reborn', topic, [2]);
  await client.deleteTopic(topic);
  await eventually(
    () => client.committed('reborn', topic, [0]),
    ([offset]) => offset === -1,
  );
  await client.createTopic(topic);
  await withMonitor(async (ask) => {
    assert.deepEqual(await ask({ op: 'keda', groupId: 'reborn', topics: [topic], reset: 'earliest' }), {
      lags: { [topic]: { 0: [-1, 0] } },
    });
  });
});

test('the kafka exporter finds the members, offsets and lag of each group', { skip }, async () => {
  const topic = await filledTopic([6, 1]);
  await broker().client.mustCommit('exported', topic, [4, undefined]);
  const member = await memberKinds[0]!.start({
    bootstrap: broker().peer.bootstrap,
    groupId: 'exported-live',
    topic,
  });
  try {
    await eventually(
      () => Promise.resolve(member.records.length),
      (count) => count === 7,
    );
    await withMonitor(async (ask) => {
      const { groups } = (await ask({ op: 'exporter' })) as {
        groups: Record<string, { members: number; offsets: Lags }>;
      };
      assert.deepEqual(groups['exported'], { members: 0, offsets: { [topic]: { 0: [4, 2], 1: [-1, -1] } } });
      assert.equal(groups['exported-live']?.members, 1);
    });
  } finally {
    await member.leave();
  }
});

test('lists groups by state and type, and describes an unknown group as Dead', async () => {
  const topic = await filledTopic([1]);
  const { client } = broker();
  const { connection } = client;
  await client.mustCommit('listed-simple', topic, [1]);
  const names = async (
    version: number,
    filters: { readonly statesFilter?: string[]; readonly typesFilter?: string[] },
  ): Promise<string[]> => {
    const answer = await connection.request(listGroupsApi, version, listGroupsRequest(filters));
    assert.equal(errorName(answer.errorCode), 'NONE');
    return answer.groups
      .filter(({ groupId }) => groupId.startsWith('listed-'))
      .map((one) => [one.groupId, one.groupState, one.groupType, one.protocolType].join(' '))
      .sort();
  };
  const place = { bootstrap: broker().peer.bootstrap, groupId: 'listed-live', topic };
  const member = await memberKinds[0]!.start(place);
  try {
    await eventually(
      () => names(4, { statesFilter: ['Stable'] }),
      (found) => found.length === 1,
    );
    const live = 'listed-live Stable';
    const simple = 'listed-simple Empty';
    assert.deepEqual(await names(4, { statesFilter: ['Stable'] }), [`${live}  consumer`]);
    assert.deepEqual(await names(4, { statesFilter: ['sTABLE'] }), [`${live}  consumer`]);
    assert.deepEqual(await names(4, { statesFilter: ['Empty'] }), [`${simple}  `]);
    assert.deepEqual(await names(4, { statesFilter: ['nonsense'] }), []);
    assert.deepEqual(await names(4, {}), [`${live}  consumer`, `${simple}  `]);
    const both = [`${live} classic consumer`, `${simple} classic `];
    assert.deepEqual(await names(5, { typesFilter: ['classic'] }), both);
    assert.deepEqual(
      await names(5, { typesFilter: ['CLASSIC'], statesFilter: ['stable'] }),
      both.slice(0, 1),
    );
    assert.deepEqual(await names(5, { typesFilter: ['consumer'] }), []);
  } finally {
    await member.leave();
  }
  for (const [version, error] of [
    [5, 'NONE'],
    [6, 'GROUP_ID_NOT_FOUND'],
  ] as const) {
    const request = describeGroupsRequest({ groups: ['listed-missing'] });
    const { groups } = await connection.request(describeGroupsApi, version, request);
    assert.deepEqual([groups[0]!.groupState, errorName(groups[0]!.errorCode)], ['Dead', error]);
  }
});

/** Number of readings by a monitor that runs next to a producer and a consumer. */
const readings = 3_000;

test('a committed offset never exceeds an end offset that is read later', async () => {
  const partitions = [0, 1, 2, 3];
  const topic = await broker().topic({ partitions: partitions.length });
  const [producer, consumer, monitor] = await Promise.all([1, 2, 3].map(() => broker().connect()));
  await consumer!.untilCoordinated('followed');
  let isOver = false;
  const produce = async (): Promise<void> => {
    for (let turn = 0; !isOver; turn++) await producer!.append(topic, batchOfBytes(5_000), turn % 4);
  };
  const consume = async (): Promise<void> => {
    const next = [0, 0, 0, 0];
    while (!isOver) {
      for (const partition of partitions) next[partition] = await consumer!.highWatermark(topic, partition);
      await consumer!.mustCommit('followed', topic, next);
    }
  };
  const highest = [0, 0, 0, 0];
  const endsOf = async (): Promise<number[]> => {
    const ends = [];
    for (const partition of partitions) {
      const end = await monitor!.highWatermark(topic, partition);
      assert.ok(
        end >= highest[partition]!,
        `the high watermark decreased from ${highest[partition]} to ${end}`,
      );
      highest[partition] = end;
      ends.push(end);
    }
    return ends;
  };
  const watch = async (): Promise<void> => {
    for (let reading = 0; reading < readings; reading++) {
      const committed = (await monitor!.committed('followed', topic, partitions)) as number[];
      const ends = await endsOf();
      for (const [partition, end] of ends.entries())
        assert.ok(
          committed[partition]! <= end,
          `${committed[partition]} is committed, but the log ends at ${end}`,
        );
    }
  };
  const work = [produce(), consume()];
  try {
    await watch();
  } finally {
    isOver = true;
    await Promise.all(work);
    await Promise.all([producer!, consumer!, monitor!].map((client) => client.close()));
  }
  assert.ok(highest.every((end) => end > 0));
});
