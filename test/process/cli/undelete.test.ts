// Undelete on a real broker: kafkajs deletes a topic, and finds its records and offsets again after `caudal topic undelete`.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { foreignClient } from '../../support/foreign-client.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

let broker: CaudalPeer;

before(async () => {
  const settings = {
    'caudal.topic.undelete.ms': '3600000',
    'offsets.topic.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
  };
  broker = await startCaudal({ settings });
});
after(() => broker.remove());

const topic = (...args: string[]): Promise<string> =>
  succeeds(caudalFor(broker.bootstrap), ['topic', ...args]);
const fails = (message: RegExp, ...args: string[]): Promise<void> =>
  failsWith(caudalFor(broker.bootstrap), { code: 1, message }, ['topic', ...args]);

/** The first record that the group gets. */
async function nextValue(name: string): Promise<string> {
  const consumer = foreignClient(broker.bootstrap).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
  const { promise, resolve } = Promise.withResolvers<string>();
  try {
    await consumer.subscribe({ topic: name, fromBeginning: true });
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ message }) => resolve(String(message.value)),
    });
    return await promise;
  } finally {
    await consumer.disconnect();
  }
}

test('a group of kafkajs continues in an undeleted topic, after a reuse of its name and a crash', async (t) => {
  const kafka = foreignClient(broker.bootstrap);
  const admin = kafka.admin();
  const producer = kafka.producer();
  t.after(() => Promise.all([admin.disconnect(), producer.disconnect()]));
  await Promise.all([admin.connect(), producer.connect()]);
  const fill = async (values: readonly string[], offset: string): Promise<void> => {
    await admin.createTopics({
      topics: [{ topic: 'orders', configEntries: [{ name: 'retention.ms', value: '-1' }] }],
    });
    await producer.send({ topic: 'orders', messages: values.map((value) => ({ value })) });
    await admin.setOffsets({ groupId: 'billing', topic: 'orders', partitions: [{ partition: 0, offset }] });
  };
  await fill(['a', 'b', 'c'], '2');
  await admin.deleteTopics({ topics: ['orders'] });
  assert.deepEqual(await admin.listTopics(), ['__consumer_offsets']);
  const [{ bytes }] = JSON.parse(await topic('list-deleted', '-o', 'json')) as [{ bytes: number }];
  const metrics = await (await fetch(`http://${broker.admin}/metrics`)).text();
  assert.ok(bytes > 0 && metrics.includes(`\ncaudal_deleted_topics_bytes ${bytes}\n`));
  assert.doesNotMatch(metrics, /topic="orders/);
  await fill(['x', 'y'], '1');
  await broker.kill();
  await broker.start();

  await fails(/Another topic has the name orders.*--as/, 'undelete', 'orders');
  await fails(/Topic name is invalid/, 'undelete', 'orders', '--as', '../orders');
  assert.equal(
    await topic('undelete', 'orders', '--as', 'old-orders'),
    'Undeleted topic orders as old-orders.\n',
  );
  assert.deepEqual([await nextValue('old-orders'), await nextValue('orders')], ['c', 'y']);
  assert.match(await topic('describe', 'old-orders'), /retention\.ms=-1/);
});

test('several deleted topics of one name are chosen by their id', async () => {
  for (const partitions of ['1', '2']) {
    await topic('create', 'twice', '--partitions', partitions);
    assert.equal(
      await topic('delete', 'twice'),
      "Deleted topic twice. 'caudal topic undelete twice' brings it back within 1h 0m.\n",
    );
  }
  const [, newer, older] = (await topic('list-deleted'))
    .trim()
    .split('\n')
    .map((line) => line.split(/ +/));
  assert.deepEqual(
    [newer!.slice(0, 2), older!.slice(0, 2)],
    [
      ['twice', '2'],
      ['twice', '1'],
    ],
  );
  const { code, stderr } = await caudalFor(broker.bootstrap)(['topic', 'undelete', 'twice']);
  assert.ok(
    code === 1 && stderr.includes('2 deleted topics had the name twice') && stderr.includes(older!.at(-1)!),
    stderr,
  );
  assert.equal(await topic('purge', 'twice', `--id=${newer!.at(-1)}`), 'Purged the deleted topic twice.\n');
  assert.equal(await topic('undelete', 'twice'), 'Undeleted topic twice.\n');
  await fails(/There is no deleted topic twice/, 'undelete', 'twice');
});
