/**
 * The official kafka-transactions tool, and the official dump tool on `__transaction_state`.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { coordinatorPartition } from '../../../broker/host/coordinator/coordinator-partition.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { brokerOfFile, eventually, onKafka } from '../../support/brokers/peer-fixture.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';

const skip = await skipWithout('java');
const partitionCount = 4;
const broker = brokerOfFile({ 'transaction.state.log.num.partitions': `${partitionCount}` });
let tools: OfficialTools;
before(async () => {
  if (skip === false) tools = await OfficialTools.start();
});
after(() => tools?.close());

async function run(...args: string[]): Promise<string> {
  const { exit, stdout, stderr } = await tools.run('transactions', [
    '--bootstrap-server',
    broker().peer.bootstrap,
    ...args,
  ]);
  assert.equal(exit, 0, stderr);
  return stdout;
}

test('kafka-transactions lists and describes a transaction, and terminates it', { skip }, async () => {
  const topic = await broker().topic();
  const one = new RawProducer(broker().client, 'open');
  await one.findCoordinator();
  const who = await one.init();
  await one.add(who, { [topic]: [0] });
  assert.match(await run('list'), new RegExp(`open\\s+1\\s+${who.producerId}\\s+Ongoing`));
  assert.match(await run('describe', '--transactional-id', 'open'), new RegExp(`Ongoing.*${topic}-0`));
  await run('forceTerminateTransaction', '--transactionalId', 'open');
  await eventually(
    () => one.describe(),
    ({ transactionState }) => transactionState === 'CompleteAbort' || transactionState === 'Empty',
  );
});

test('kafka-transactions finds a transaction that its coordinator has lost, and aborts it', {
  skip,
}, async () => {
  const topic = await broker().topic({ configs: { 'retention.ms': '-1' } });
  const one = new RawProducer(broker().client, 'lost');
  await one.findCoordinator();
  const who = await one.init();
  assert.equal(await one.produce(who, { topic, value: 'a', timestamp: 1 }), 'NONE');
  const hanging = (): Promise<string> => run('find-hanging', '--broker-id', '1');
  assert.doesNotMatch(await hanging(), new RegExp(topic));
  await broker().client.deleteTopic('__transaction_state');
  await broker().restart();
  assert.match(await hanging(), new RegExp(`${topic}\\s+0\\s+${who.producerId}`));
  await run('abort', '--topic', topic, '--partition', '0', '--start-offset', '0');
  const read = await broker().client.fetchPartition(topic, { offset: 0, isolationLevel: 1 });
  assert.equal(read.lastStableOffset, 2);
  assert.deepEqual(read.abortedTransactions, [{ producerId: who.producerId, firstOffset: 0 }]);
});

test('dump-log decodes the transaction log', { skip }, async () => {
  const one = new RawProducer(broker().client, 'dumped');
  await one.findCoordinator();
  const topic = await broker().topic();
  const who = await one.init({ timeoutMs: 12_345 });
  await one.add(who, { [topic]: [0] }, { version: 5 });
  await one.end(who, true);
  await one.settled();
  await broker().peer.stop();
  const folder = `__transaction_state-${coordinatorPartition('dumped', partitionCount)}`;
  const file = join(broker().peer.dataFolder, folder, '00000000000000000000.log');
  const args = ['--transaction-log-decoder', '--deep-iteration', '--files', file];
  const { exit, stdout, stderr } = await tools.run('dump-log', args);
  assert.equal(exit, 0, stderr);
  const records = stdout.split('\n').filter((line) => line.includes('"transactionalId":"dumped"'));
  const states = records.map((line) => /"transactionStatus":"(\w+)"/.exec(line)?.[1]);
  assert.deepEqual(states, ['Empty', 'Ongoing', 'PrepareCommit', 'CompleteCommit']);
  assert.match(records[1]!, new RegExp(`"topic":"${topic}","partitionIds":\\[0\\]`));
  assert.match(records[3]!, /"producerEpoch":1,"transactionTimeoutMs":12345/);
  assert.match(records[3]!, /"clientTransactionVersion":2/);
  if (!onKafka) await broker().peer.start();
});
