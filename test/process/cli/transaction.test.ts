// `caudal transaction` on a real broker (Caudal, or Apache Kafka with CAUDAL_PEER=kafka): list, describe and abort.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brokerOfFile } from '../../support/brokers/peer-fixture.ts';
import { RawProducer } from '../../support/wire/raw-producer.ts';
import { caudalFor, failsWith, succeeds } from '../../support/package/caudal-command.ts';

const broker = brokerOfFile({ 'transaction.state.log.num.partitions': '4' });

test('lists, describes and aborts an open transaction', async () => {
  const caudal = caudalFor(broker().peer.bootstrap);
  const run = (...args: string[]): Promise<string> => succeeds(caudal, ['transaction', ...args]);
  const topic = await broker().topic({ partitions: 2 });
  const [open, idle] = ['open', 'idle'].map((id) => new RawProducer(broker().client, id));
  await open!.findCoordinator();
  const who = await open!.init({ timeoutMs: 70_000 });
  await idle!.init();
  await open!.add(who, { [topic]: [0, 1] });
  assert.equal(await run('list', '-o', 'name'), 'idle\nopen\n');
  assert.match(await run('list', '--state', 'ongoing'), /^TRANSACTIONAL-ID .*\nopen +\d+ +Ongoing\n$/);
  const [described] = JSON.parse(await run('describe', 'open', '-o', 'json')) as Record<string, unknown>[];
  const { producerId, state, timeoutMs, topics } = described!;
  assert.deepEqual([producerId, state, timeoutMs], [who.producerId, 'Ongoing', 70_000]);
  assert.equal((topics as { partitions: number[] }[])[0]!.partitions.length, 2);
  assert.match(await run('describe', 'open'), new RegExp(`PARTITIONS +${topic}-[01], ${topic}-[01]`));
  assert.equal(await run('abort', 'open'), 'Aborted the transaction of open.\n');
  assert.deepEqual(await open!.add(who, { [topic]: [0] }), ['PRODUCER_FENCED']);
  const noTransaction = /open has no transaction that can be aborted: its state is Empty/;
  await failsWith(caudal, { code: 1, message: noTransaction }, ['transaction', 'abort', 'open']);
  const unknown = /transactional id other: TRANSACTIONAL_ID_NOT_FOUND; see `caudal transaction list`/;
  await failsWith(caudal, { code: 1, message: unknown }, ['transaction', 'describe', 'other']);
});
