/**
 * Spark Structured Streaming reads through a fold, an order barrier and an undelete, with the options that the plans and the manual name.
 * A second query without these options fails, which shows that they are needed.
 */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { BrokerFixture } from '../../../support/brokers/peer-fixture.ts';
import { caudalFor, succeeds } from '../../../support/package/caudal-command.ts';
import { removeFolder, temporaryFolder } from '../../../support/process.ts';
import { until } from '../../../support/until.ts';
import { record } from '../../../support/wire/batch.ts';
import { ReadJobs } from './read-jobs.ts';

let broker: BrokerFixture;
let folder: string;
let spark: ReadJobs | undefined;

before(async () => {
  broker = await BrokerFixture.start({ 'caudal.topic.undelete.ms': '600000' });
  folder = await temporaryFolder('spark');
  spark = await ReadJobs.start(broker.peer.bootstrap, folder);
});
after(async () => {
  await spark?.kill();
  await broker.remove();
  await removeFolder(folder);
});

const caudal = (line: string): Promise<string> => succeeds(caudalFor(broker.peer.bootstrap), line.split(' '));
const untilDescribed = (topic: string, text: RegExp): Promise<void> =>
  until(String(text), async () => text.test(await caudal(`topic describe ${topic}`)), { pauseMs: 500 });
const namesSpark = /^Readers without a group: consumer-spark-kafka-source-/m;

/** Writes one record to each partition, and returns the values. */
async function write(topic: string, name: string, partitions: number): Promise<string[]> {
  const values = Array.from({ length: partitions }, (_, partition) => `${name}-${partition}`);
  for (const [partition, value] of values.entries())
    await broker.client.append(topic, [record(value)], partition);
  return values;
}

test('Spark with failOnDataLoss=false reads each record once through a fold, and through the next growth', async () => {
  const jobs = spark!;
  const usual = { subscribe: 'folded' };
  const advised = { ...usual, failOnDataLoss: 'false' };
  await broker.client.createTopic('folded', { partitions: 4, configs: { 'caudal.fold.grace.ms': 1_000 } });
  const values = await write('folded', 'old', 4);
  const assertBothRead = async (): Promise<void> => {
    for (const name of ['prepared', 'surprised']) await jobs.assertReads(name, values);
  };
  await jobs.run('prepared', advised);
  await jobs.run('surprised', usual);
  await assertBothRead();

  const plan = await caudal('topic alter folded --partitions 2 --yes');
  assert.match(plan, namesSpark);
  assert.match(plan, /failOnDataLoss=false/);
  await untilDescribed('folded', /phase drain/);
  values.push(...(await write('folded', 'redirected', 4)));
  await assertBothRead();
  await caudal('topic alter folded --partitions 2 --drain-until 2020-01-01 --yes');
  assert.match(await jobs.errorOf('surprised'), /folded-[23].* have been deleted/);
  await jobs.run('surprised', advised);
  values.push(...(await write('folded', 'gone', 2)));
  await assertBothRead();

  await jobs.run('surprised', usual);
  values.push(...(await write('folded', 'later', 2)));
  await assertBothRead();
  await untilDescribed('folded', /^(?![^]*Fold from)/);
  assert.match(await caudal('topic alter folded --partitions 4'), /before a fold.*failOnDataLoss=false/);
  assert.match(await jobs.errorOf('surprised'), /folded-[23].* 1 instead of 0/);
  await jobs.run('surprised', advised);
  values.push(...(await write('folded', 'new', 4)));
  await assertBothRead();
});

test('Spark with the poll timeout of the plan waits for an order barrier, and reads each record once', async () => {
  const jobs = spark!;
  const polling = (ms: string): Record<string, string> => ({
    subscribe: 'ordered',
    'kafkaConsumer.pollTimeoutMs': ms,
  });
  await broker.client.createTopic('ordered', { partitions: 2, configs: { 'caudal.ordering': 'strict' } });
  const old = [...(await write('ordered', 'read', 2)), ...(await write('ordered', 'unread', 2))];
  await broker.client.mustCommit('slow', 'ordered', { 0: 1, 1: 1 });
  // Spark's default is two minutes, and the test would have to wait for that long.
  await jobs.run('impatient', polling('10000'));
  await jobs.assertReads('impatient', old);
  const plan = await caudal('topic alter ordered --partitions 4 --dry-run');
  assert.match(plan, namesSpark);
  const advised = polling(/kafkaConsumer\.pollTimeoutMs=(\d+)/.exec(plan)![1]!);
  await jobs.run('patient', advised);
  await jobs.assertReads('patient', old);

  await caudal('topic alter ordered --partitions 4');
  await broker.client.untilServed('ordered', 4);
  const values = [...old, ...(await write('ordered', 'new', 4))];
  assert.match(await jobs.errorOf('impatient'), /Cannot fetch record for offset 0/);
  assert.ok(!(await jobs.stateOf('patient')).values.includes('new-2'), 'the barrier withholds the record');
  await jobs.run('impatient', advised);
  await broker.client.mustCommit('slow', 'ordered', { 0: 3, 1: 3 });
  for (const name of ['patient', 'impatient']) await jobs.assertReads(name, values);
});

test('Spark fails when its topic is deleted, and continues from its checkpoint after the undelete', async () => {
  const jobs = spark!;
  const options = { subscribe: 'deleted' };
  await broker.client.createTopic('deleted');
  const values = await write('deleted', 'old', 1);
  await jobs.run('restarted', options);
  await jobs.assertReads('restarted', values);
  // The restart lets the batch finish.
  await jobs.run('restarted', options);
  await caudal('topic delete deleted --yes');
  assert.match(await jobs.errorOf('restarted'), /UnknownTopicOrPartition/);
  await caudal('topic undelete deleted');
  await broker.client.untilServed('deleted', 1);
  values.push(...(await write('deleted', 'new', 1)));
  await jobs.run('restarted', options);
  await jobs.assertReads('restarted', values);
});
