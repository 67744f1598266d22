/** The kept records of one disk: what they cost, what a reader gets, and how they give way on a filling disk. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeptUpkeep } from '../../../broker/host/kept-upkeep.ts';
import type { LogConfig } from '../../../broker/log/log-config.ts';
import type { LogStore } from '../../../broker/log/log-store.ts';
import type { LeaderEpoch, Offset } from '../../../common/base/brand.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { Tasks } from '../../../common/flow/tasks.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { attribute } from '../../../common/protocol/record-batch.ts';
import { encodeMarker } from '../../../common/protocol/transaction-marker.ts';
import { type BatchFields, batchOf, record } from '../../support/wire/batch.ts';
import { keptMs, settle } from '../crash/store-fixture.ts';
import { Follower } from '../log/follower.ts';
import { keptLines } from './kept-values.ts';

const storeOf = ({ life }: Follower): LogStore => life.opened.store;
const linesOf = (follower: Follower): Promise<string[]> => keptLines(storeOf(follower).kept);

/** Appends a batch of about a kilobyte for each value. */
async function copy(follower: Follower, values: string, epoch = 1, fields: BatchFields = {}): Promise<void> {
  for (const value of values) {
    const batch = batchOf(
      [record(value.padEnd(900, '.'), { timestamp: follower.life.clock.wall() })],
      fields,
    );
    await follower.copy(follower.stored.log.logEndOffset, epoch, batch);
    // The write-ahead log of the fixture is small.
    if (follower.stored.log.logEndOffset % 30 === 0) await follower.checkpoint();
  }
}

/** Two batches fill a segment. */
async function start(values: string, config: Partial<LogConfig> = {}): Promise<Follower> {
  const follower = await Follower.start({ segmentBytes: 2_500, ...config });
  await copy(follower, values);
  return follower;
}

const lose = (follower: Follower, offset: number): Promise<void> =>
  storeOf(follower).truncator.truncate(follower.stored, offset as Offset, 'unclean-election');

const followSource = (follower: Follower, offset: number): Promise<void> =>
  storeOf(follower).deleteRecordsBefore(follower.stored, offset as Offset, 'source-start');

const upkeep = (follower: Follower, hasHolds = false): Promise<void> =>
  new KeptUpkeep({
    store: storeOf(follower),
    tasks: new Tasks({ clock: storeOf(follower).context.clock, timers: systemTimers }, 'test'),
    hasHolds: () => hasHolds,
  }).check();

const alertsOf = (follower: Follower): boolean[] =>
  storeOf(follower)
    .kept.list()
    .map(({ deservesAlert }) => deservesAlert);

/** The greatest number of bytes that `work` has needed in addition. */
async function spaceFor({ disk }: Follower, work: () => Promise<void>): Promise<number> {
  const before = disk.usedBytes;
  let most = before;
  disk.onDurableEffect(() => {
    most = Math.max(most, disk.usedBytes);
    return 'go-on';
  });
  await work();
  return most - before;
}

test('a truncation copies only the kept part of the segment that it shortens, and new records do not change it', async () => {
  const follower = await start('abc');
  await copy(follower, 'defghij', 3);
  assert.equal(follower.disk.exists('/data/kept-records'), false);
  const needed = await spaceFor(follower, () => lose(follower, 1));
  assert.ok(needed < 3_500, `it has needed ${needed} bytes`);
  await copy(follower, 'wxyz', 4);
  await follower.loseUnsynced();
  assert.deepEqual(await linesOf(follower), ['unclean-election: b,c,d,e,f,g,h,i,j']);
  const { id: _, bytes, topicId, ...entry } = storeOf(follower).kept.list()[0]!;
  const now = follower.life.clock.wall();
  assert.deepEqual([bytes, topicId], [9 * follower.stored.log.active.size, follower.stored.log.topicId]);
  assert.deepEqual(entry, {
    topic: 't',
    partition: 0,
    startOffset: 1,
    cutOffset: 0,
    endOffset: 10,
    epochs: [
      { epoch: 1, startOffset: 1 },
      { epoch: 3, startOffset: 3 },
    ],
    firstTimestamp: now,
    maxTimestamp: now,
    reason: 'unclean-election',
    keptAtMs: now,
    untilMs: now + keptMs,
    deservesAlert: true,
  });
});

test('a file system without hard links gets copies', async () => {
  const follower = await start('abcde');
  follower.disk.link = (path) => {
    throw new DiskError('permission', path, 'EPERM');
  };
  await followSource(follower, 1);
  await lose(follower, 1);
  await follower.loseUnsynced();
  assert.deepEqual((await linesOf(follower)).sort(), ['source-start: a', 'unclean-election: b,c,d,e']);
});

const inTransaction = (producerId: number): BatchFields => ({
  attributes: attribute.transactional,
  producerId,
  producerEpoch: 0,
  baseSequence: 0,
});

const mark = (follower: Follower, producerId: number, kind: 'commit' | 'abort'): Promise<unknown> =>
  follower.copy(
    follower.stored.log.logEndOffset,
    1,
    encodeMarker({ kind, producerId, producerEpoch: 0, coordinatorEpoch: 0 }, 1, crc32c),
  );

for (const reason of ['unclean-election', 'mirror-cut'] as const)
  test(`a cut keeps the first records of the transactions that it splits, unless they were aborted: ${reason}`, async () => {
    const follower = await start('');
    await copy(follower, 'e', 1, inTransaction(0));
    await mark(follower, 0, 'commit');
    for (const [at, value] of ['c', 'a', 'o'].entries()) await copy(follower, value, 1, inTransaction(at));
    await copy(follower, 'pq');
    await follower.checkpoint();
    await mark(follower, 0, 'commit');
    await mark(follower, 1, 'abort');
    const cut = (offset: number): Promise<void> =>
      storeOf(follower).truncator.truncate(follower.stored, offset as Offset, reason);
    await cut(7);
    await follower.loseUnsynced();
    assert.deepEqual(await linesOf(follower), [`${reason}: c,o (undecided)`]);
    await cut(6);
    assert.match((await linesOf(follower)).join(), /,q$/, 'a lower cut is not taken for a repetition');
  });

test('a reader learns which kept transactions were aborted or have no marker, also if the marker stays in the log', async () => {
  const follower = await start('');
  for (const [at, value] of ['c', 'a', 'o'].entries()) await copy(follower, value, 1, inTransaction(at));
  await mark(follower, 0, 'commit');
  await mark(follower, 1, 'abort');
  await followSource(follower, 3);
  await lose(follower, 3);
  await follower.loseUnsynced();
  assert.deepEqual(await linesOf(follower), ['source-start: c,a (aborted),o (undecided)']);
});

test('a damaged piece is reported, and the other pieces are read', async () => {
  const follower = await start('abcdef');
  await lose(follower, 0);
  const folder = `/data/kept-records/${storeOf(follower).kept.list()[0]!.id}`;
  follower.disk.open(`${folder}/1.log`, 'write').writeSync([new Uint8Array(9)], 1_500);
  assert.deepEqual(await linesOf(follower), ['unclean-election: a,b,c,damaged 3..4,e,f']);
});

for (const [offset, claimed, kept] of [
  [2, 0, 'a,b,damaged 2..3,d,e'],
  [2, 66, 'a,b,damaged 2..4,e'],
  [3, 67, 'a,b,c,damaged 3..4,e'],
  [4, 0, 'a,b,c,d,damaged 4..5'],
] as const)
  test(`the batch at offset ${offset} is reported as damaged if it claims offset ${claimed}`, async () => {
    const follower = await start('abcde');
    const length = follower.stored.log.size / 5;
    await lose(follower, 0);
    const path = `/data/kept-records/${storeOf(follower).kept.list()[0]!.id}/${offset >> 1}.log`;
    follower.disk.open(path, 'write').writeSync([Uint8Array.of(claimed)], (offset % 2) * length + 7);
    assert.deepEqual(await linesOf(follower), [`unclean-election: ${kept}`]);
  });

test('a truncation below the log start does not change the records that are kept in the same segment', async () => {
  const follower = await start('abcd', { segmentBytes: 1 << 20 });
  await followSource(follower, 3);
  await follower.truncate(1);
  await copy(follower, 'xyz', 2);
  assert.deepEqual(await linesOf(follower), ['source-start: a,b,c']);
});

test('a recovery that repeats a truncation does not change the records that were kept after it', async () => {
  const follower = await start('ab', { segmentBytes: 1 << 20 });
  await follower.truncate(1);
  await copy(follower, 'xyz', 2);
  await followSource(follower, 3);
  await follower.loseUnsynced();
  assert.deepEqual(await linesOf(follower), ['source-start: a,x,y']);
});

test('a source that deletes all the time causes one entry a day, no copy, and an alert only for a deletion that stands out', async () => {
  const follower = await start('', { segmentBytes: 20_000 });
  const deleteMore = async (values: string): Promise<void> => {
    await copy(follower, values);
    const needed = await spaceFor(follower, () => followSource(follower, follower.stored.log.logEndOffset));
    assert.ok(needed < 900, `a move has needed ${needed} bytes`);
  };
  await deleteMore('a');
  assert.deepEqual(alertsOf(follower), [true]);
  for (const value of 'bcdefg') await deleteMore(value);
  assert.deepEqual([await linesOf(follower), alertsOf(follower)], [['source-start: a,b,c,d,e,f,g'], [false]]);
  await follower.loseUnsynced();
  follower.topics.time.nowMs += keptMs / 7;
  await deleteMore('h');
  assert.deepEqual(alertsOf(follower), [false, false]);
  await deleteMore('ijklmnopqr');
  assert.deepEqual(alertsOf(follower), [false, true]);
});

test('a start that moves twice inside one batch gives that batch once', async () => {
  const follower = await start('');
  await follower.copy(0, 1, batchOf(['a', 'b', 'c'].map((value) => record(value))));
  await followSource(follower, 1);
  await follower.kill();
  await Promise.all([followSource(follower, 2), followSource(follower, 2)]);
  assert.deepEqual(await linesOf(follower), ['source-start: a,b']);
});

test('records that the retention of the source removes a little earlier raise no alert, and end with the local retention', async () => {
  const follower = await start('a', { retentionMs: 1_000 });
  follower.topics.time.nowMs += 900;
  await followSource(follower, 1);
  await upkeep(follower);
  assert.deepEqual(alertsOf(follower), [false]);
  follower.topics.time.nowMs += 100;
  await upkeep(follower);
  assert.deepEqual(follower.disk.list('/data/kept-records'), []);
});

test('routine entries use at most a tenth of the disk, and the next one raises no alert either', async () => {
  const follower = await start('abcdefgh'.repeat(20), { segmentBytes: 1 << 20 });
  for (const offset of [50, 100, 150]) await followSource(follower, offset);
  follower.disk.capacityBytes = 1_400_000;
  await upkeep(follower);
  assert.deepEqual(alertsOf(follower), []);
  await followSource(follower, 160);
  await upkeep(follower);
  assert.deepEqual([alertsOf(follower), storeOf(follower).kept.givenUp.entries], [[false], 0]);
});

test('on a filling disk the oldest entry goes first, and the others stay if that is enough', async () => {
  const follower = await start('o'.repeat(60), { segmentBytes: 1 << 20 });
  await lose(follower, 0);
  await copy(follower, 'n', 2);
  await lose(follower, 0);
  follower.disk.capacityBytes = follower.disk.usedBytes / 0.87;
  await upkeep(follower);
  assert.equal(storeOf(follower).kept.list().length, 2);
  follower.disk.capacityBytes = follower.disk.usedBytes / 0.89;
  await upkeep(follower);
  assert.deepEqual(
    [await linesOf(follower), storeOf(follower).kept.givenUp.entries],
    [['unclean-election: n'], 1],
  );
  await follower.loseUnsynced();
  assert.deepEqual(await linesOf(follower), ['unclean-election: n']);
});

for (const [room, freeBytes, kept] of [
  ['an entry', 0, []],
  ['the copy of a partial segment', 800, ['unclean-election: damaged 1..2,c,d']],
] as const)
  test(`without room for ${room}, the truncation goes on, and that is counted`, async () => {
    const follower = await start('abcd');
    follower.disk.capacityBytes = follower.disk.usedBytes + freeBytes;
    await lose(follower, 1);
    assert.deepEqual([follower.batches, await linesOf(follower)], [[[0, 1]], kept]);
    assert.deepEqual([storeOf(follower).state, storeOf(follower).kept.givenUp.entries], ['online', 1]);
  });

test('if keeping fails for another reason than space, the log keeps its records', async () => {
  const follower = await start('ab');
  follower.disk.link = (path) => {
    throw new DiskError('too-many-open-files', path, 'EMFILE');
  };
  await assert.rejects(lose(follower, 1), DiskError);
  assert.deepEqual([follower.batches.length, storeOf(follower).state], [2, 'online']);
});

test('with a period of 0 nothing is kept, and a destroyed entry does not return after a power cut', async () => {
  const follower = await start('abc');
  await lose(follower, 2);
  const { kept } = storeOf(follower);
  const { id } = kept.list()[0]!;
  assert.deepEqual(
    [await kept.destroy(id, 3), await kept.destroy(id, 3), await kept.read(id, 0, 1)],
    [true, false, undefined],
  );
  kept.periodMs = () => 0;
  await lose(follower, 1);
  await follower.loseUnsynced();
  assert.deepEqual(await linesOf(follower), []);
});

test('a truncation that keeps nothing does not wait for the kept records of other partitions', async () => {
  const follower = await start('ab');
  const store = storeOf(follower);
  const others = [1, 2, 3].map((partition) => {
    const { topic, topicId, config } = follower.stored.log;
    const other = store.add({ topic, topicId, partition }, config);
    store.append(other, batchOf([record('x')]), undefined, 0 as LeaderEpoch);
    return other.log;
  });
  const gate = Promise.withResolvers<void>();
  const syncDirectory = follower.disk.syncDirectory.bind(follower.disk);
  follower.disk.syncDirectory = async (path) => {
    if (path === '/data/kept-records') await gate.promise;
    await syncDirectory(path);
  };
  const keeping = others.map((log) => store.kept.keep(log, [{ reason: 'mirror-cut', from: 0, end: 1 }]));
  const truncation = follower.truncate(1);
  await settle(200);
  assert.equal(follower.stored.log.logEndOffset, 1);
  gate.resolve();
  await Promise.all([truncation, ...keeping]);
});

test('an entry that grows while its destruction waits is not destroyed', async () => {
  const follower = await start('abc');
  await followSource(follower, 1);
  const { kept } = storeOf(follower);
  const [, hasDestroyed] = await Promise.all([
    followSource(follower, 2),
    kept.destroy(kept.list()[0]!.id, 1),
  ]);
  assert.deepEqual([hasDestroyed, await linesOf(follower)], [false, ['source-start: a,b']]);
});

test('an entry that the disk cannot read does not stop the start', async () => {
  const follower = await start('abc');
  await lose(follower, 2);
  const path = `/data/kept-records/${storeOf(follower).kept.list()[0]!.id}/entry`;
  await lose(follower, 1);
  follower.damage = (disk) => {
    const readFile = disk.readFile.bind(disk);
    disk.readFile = (one) => {
      if (one === path) throw new DiskError('io', path, 'EIO');
      return readFile(one);
    };
  };
  await follower.kill();
  assert.deepEqual([await linesOf(follower), follower.disk.exists(path)], [['unclean-election: b'], true]);
});
