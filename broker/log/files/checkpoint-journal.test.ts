// The journal must give the points that were written, or earlier ones of the same base.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TopicId } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { Prng } from '../../../common/base/prng.ts';
import { SimDisk } from '../../../test/sim/world/sim-disk.ts';
import { CheckpointJournal, readPoints, recoveryJournalName } from './checkpoint-journal.ts';
import {
  type CheckpointContext,
  recoveryCheckpointName,
  type RecoveryPoint,
  replaceRecoveryCheckpoint,
} from './recovery-checkpoint.ts';

const sealed = [0, 77] as const;
const plain: RecoveryPoint = {
  topic: 't',
  partition: 0,
  topicId: 'id' as TopicId,
  offset: 11,
  segment: 10,
  position: 100,
  firstTimestamp: 5,
  snapshot: -1,
  logStartOffset: 0,
  epochs: [[3, 0]],
};
const first: RecoveryPoint = { ...plain, aborted: [sealed] };
const second: RecoveryPoint = { ...plain, offset: 12, snapshotAt: [12, 200], aborted: [sealed, [10, 1]] };
const third: RecoveryPoint = { ...plain, offset: 13, aborted: [sealed, [10, 2]] };

async function journaled(): Promise<CheckpointContext> {
  const disk = new SimDisk({ prng: new Prng(1) });
  disk.makeDirectory('/data');
  const budget = { isSpent: () => true, nextSlice: () => Promise.resolve() };
  const context = { disk, directory: '/data', crc32c, budget };
  const journal = CheckpointJournal.begin(context, await replaceRecoveryCheckpoint(context, [first]));
  await journal.append([[first, second]]);
  await journal.append([[second, third]]);
  return context;
}

const pointIn = async (context: CheckpointContext): Promise<unknown> =>
  JSON.parse(JSON.stringify((await readPoints(context))?.get('t-0')));

test('the journal adds, changes and removes fields', async () => {
  assert.deepEqual(await pointIn(await journaled()), third);
});

test('a reader stops before the line with a damaged byte', async () => {
  const context = await journaled();
  const path = `/data/${recoveryJournalName}`;
  const bytes = context.disk.readFile(path).slice();
  const file = context.disk.open(path, 'write');
  for (const [at, byte] of bytes.entries()) {
    file.writeSync([bytes.with(at, byte ^ 1)], 0);
    assert.deepEqual(await pointIn(context), at <= bytes.indexOf(10) ? first : second, `byte ${at}`);
  }
});

test('the journal of another base is ignored', async () => {
  const context = await journaled();
  await replaceRecoveryCheckpoint(context, [plain]);
  assert.deepEqual(await pointIn(context), plain);
});

test('a base of several steps ends with the CRC of all its lines, as older releases expect', async () => {
  const context = await journaled();
  const points = Array.from({ length: 2000 }, (_, partition) => ({ ...plain, partition }));
  const base = await replaceRecoveryCheckpoint(context, points);
  const bytes = context.disk.readFile(`/data/${recoveryCheckpointName}`);
  assert.equal(new TextDecoder().decode(bytes.subarray(base.bytes)), `${crc32c(bytes, 0, base.bytes)}\n`);
  assert.equal((await readPoints(context))?.size, 2000);
});
