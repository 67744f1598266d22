/**
 * Release 0.3.0 ignores the checkpoint journal. After a kill, it starts from an old recovery point whose entries have left the write-ahead
 * log. Today's broker then finds a journal that 0.3.0 has left behind. The newest release reads today's journal.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { inCi } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';
import { untilPasses } from '../../support/until.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { buildOf, releases } from './releases.ts';

const withoutJournal = releases().find(({ name }) => name === '27cdbf08')!;
const valueBytes = 50_000;
const walFileBytes = 2 << 20;
const valueAt = (offset: number): Buffer => Buffer.alloc(valueBytes, `${offset},`);
/** Each batch has its own producer. */
const batchAt = (offset: number): Uint8Array =>
  batchOf([record(valueAt(offset))], { producerId: offset, producerEpoch: 0, baseSequence: 0 });

/** Sends all batches below `end`. Those that the log has already are retries, and must get their old offsets. */
async function writeUpTo(broker: CaudalPeer, stored: number, end: number): Promise<void> {
  const client = await WireClient.connect(broker.bootstrap);
  try {
    if (stored === 0) await client.createTopic('t');
    const records = await client.readAll('t');
    assert.equal(records.length, stored);
    for (const [offset, { value }] of records.entries()) assert.ok(valueAt(offset).equals(value!));
    for (let offset = 0; offset < end; offset++)
      assert.equal(await client.append('t', batchAt(offset)), offset);
  } finally {
    await client.close();
  }
}

function baseOffsetOf({ dataFolder }: CaudalPeer): number {
  const text = readFileSync(join(dataFolder, 'caudal-recovery-checkpoint'), 'utf8');
  return Number(/"topic":"t",.*?"offset":(\d+)/.exec(text)?.[1]);
}

for (const release of [...inCi([], [withoutJournal]), releases().at(-1)!])
  test(`${release.name} finds all records and producers after a kill with a journal, and the upgrade does too`, {
    skip: await skipWithoutCommit(release),
    timeout: 5 * patienceMs,
  }, async (context) => {
    const { program: old } = await buildOf(release.commit);
    const broker = await startCaudal({
      settings: {
        'log.wal.file.bytes': `${walFileBytes}`,
        'log.flush.offset.checkpoint.interval.ms': '1000',
      },
    });
    context.after(() => broker.remove());
    const today = broker.program;
    await writeUpTo(broker, 0, 1);
    await untilPasses(() => assert.equal(baseOffsetOf(broker), 1));
    let end = 400;
    await writeUpTo(broker, 1, end);
    await broker.kill();
    const walBytes = walFileBytes * readdirSync(join(broker.dataFolder, 'wal')).length;
    assert.ok(
      (end - baseOffsetOf(broker)) * valueBytes > walBytes,
      'the write-ahead log lacks later records',
    );
    assert.ok(existsSync(join(broker.dataFolder, 'caudal-recovery-journal')));
    for (const [program, ending] of [
      [old, 'kill'],
      [today, 'stop'],
      [old, 'stop'],
      [today, 'stop'],
    ] as const) {
      broker.program = program;
      await broker.start();
      await writeUpTo(broker, end, end + 5);
      end += 5;
      await broker[ending]();
    }
  });
