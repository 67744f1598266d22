// Programs that copy records in transactions stop at Kafka 3.9.1, and continue in Caudal after the promotion.

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { kafkaClassPath } from '../../support/programs/java.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { copyJobClassPath } from '../ecosystem/flink/copy-job.ts';
import type { Jvm } from '../ecosystem/jvm.ts';
import { ProcessorMove, type ProcessorSide } from './move/processor-move.ts';

const skip = await skipWithout('java');

test("Kafka's TransactionalMessageCopier is killed in a transaction, moves, and copies each record once", {
  skip,
}, async (context) => {
  const classPath = await kafkaClassPath();
  const move = await ProcessorMove.start(context);
  const startCopier = ({ bootstrap }: ProcessorSide): Promise<Jvm> => {
    const topics = '--input-topic orders --input-partition 0 --output-topic output';
    const transactions =
      '--transactional-id copier --transaction-size 50 --transaction-timeout 30000 --enable-random-aborts';
    const group = '--consumer-group copier --group-mode --use-group-metadata';
    return move.startProcessor({
      mainClass: 'org.apache.kafka.tools.TransactionalMessageCopier',
      args: `--broker-list ${bootstrap} ${topics} ${transactions} ${group}`.split(' '),
      classPath,
    });
  };
  // The copier ends when it has copied the records that it found at its start. A transaction is short, so the kill can miss it.
  do {
    await move.write(move.source, 1_000);
    const copier = await startCopier(move.source);
    const isInTransaction = async (): Promise<boolean> =>
      (await move.output(move.source)).length > 0 && (await move.hasOpenTransaction(move.source));
    await copier.until(isInTransaction, (isOpen) => isOpen || copier.exitCode === 0);
    await copier.kill();
  } while (!(await move.hasOpenTransaction(move.source)));
  // The promotion waits until the source cluster has aborted the transaction.
  await move.promoteAndCompare();
  await move.write(move.caudal, 200);
  await move.assertCopiedOnce(await startCopier(move.caudal));
});

test('Flink stops with a savepoint, continues from it in Caudal with a new sink, and copies each record once', {
  skip,
}, async (context) => {
  const classPath = await copyJobClassPath();
  const move = await ProcessorMove.start(context);
  const startJob = ({ bootstrap }: ProcessorSide, restore: readonly string[]): Promise<Jvm> =>
    move.startProcessor({ mainClass: 'CopyJob', args: [bootstrap, move.folder, ...restore], classPath });
  const job = await startJob(move.source, []);
  await move.underLoad(move.source, async () => {
    await move.untilCopied(move.source, job);
    await writeFile(join(move.folder, 'stop'), '');
    await job.until(
      () => Promise.resolve(job.exitCode),
      (code) => code === 0,
    );
  });
  await move.promoteAndCompare();
  const savepoints = globSync(join(move.folder, 'savepoint-*'));
  assert.equal(savepoints.length, 1);
  await move.write(move.caudal, 200);
  // The old state of the sink names a transaction of Kafka, which Flink would try to commit again in Caudal.
  await move.assertCopiedOnce(await startJob(move.caudal, [...savepoints, 'output-in-caudal']));
});
