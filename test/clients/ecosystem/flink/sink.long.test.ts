/**
 * The exactly-once Kafka sink of Apache Flink. After a crash, it commits the transactions of its last checkpoint again from
 * a new process, without InitProducerId, and aborts the later ones.
 */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { numbered, Pipeline } from '../pipeline.ts';
import { copyJobClassPath } from './copy-job.ts';

const byNumber = new Intl.Collator('en', { numeric: true });

test('Flink copies each record once, although it and the broker are killed during a transaction', async (context) => {
  const classPath = await copyJobClassPath();
  const pipeline = await Pipeline.start(context);
  const { folder, broker } = pipeline;
  const copy = async (from: number, checkpoint: readonly string[]): Promise<void> => {
    await pipeline.write('orders', numbered('order', from, from + 100));
    await pipeline.startProcessor({
      mainClass: 'CopyJob',
      args: [broker.peer.bootstrap, folder, ...checkpoint],
      classPath,
    });
    assert.deepEqual(await pipeline.outputUpTo(`order-${from + 99}`), numbered('order', 0, from + 100));
  };
  await copy(0, []);
  const written = await pipeline.killInTransaction('order', 100);
  const checkpoints = globSync(join(folder, '*/chk-*/_metadata'));
  await copy(written, checkpoints.sort((one, other) => byNumber.compare(one, other)).slice(-1));
});
