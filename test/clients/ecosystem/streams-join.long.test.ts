/** Kafka Streams with `exactly_once_v2` joins two streams. A record that came twice into the state of the join would give two results. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { compileJava } from '../../support/programs/java.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { ecosystemClassPath, propertiesText } from './jvm.ts';
import { numbered, Pipeline } from './pipeline.ts';

const skip = await skipWithout('java');
const joined = (count: number): string[] =>
  numbered('order', 0, count).map((order, at) => `${order} payment-${at}`);

test('each order meets its payment once, although the program and the broker are killed during a transaction', {
  skip,
}, async (context) => {
  const source = join(import.meta.dirname, 'java/PaidOrders.java');
  const classPath = await compileJava('paid-orders', [source], await ecosystemClassPath());
  const pipeline = await Pipeline.start(context);
  const file = join(pipeline.folder, 'streams.properties');
  const settings = {
    'application.id': 'paid-orders',
    'bootstrap.servers': pipeline.broker.peer.bootstrap,
    'state.dir': pipeline.folder,
    'processing.guarantee': 'exactly_once_v2',
    'commit.interval.ms': '1000',
    // The next process need not wait for the session of the killed one.
    'group.instance.id': 'only',
  };
  await writeFile(file, propertiesText(settings));
  const program = { mainClass: 'PaidOrders', args: [file], classPath };
  await pipeline.write('orders', numbered('order', 0, 5_000));
  await pipeline.write('payments', numbered('payment', 0, 100));
  await pipeline.startProcessor(program);
  assert.deepEqual(await pipeline.outputUpTo('order-99 payment-99'), joined(100));

  const paid = await pipeline.killInTransaction('payment', 100);
  await pipeline.write('payments', numbered('payment', paid, 5_000));
  await pipeline.startProcessor(program);
  assert.deepEqual(await pipeline.outputUpTo('order-4999 payment-4999'), joined(5_000));
});
