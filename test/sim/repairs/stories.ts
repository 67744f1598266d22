// Repairs of one log from another one: damage in each byte, replicas that have compacted differently, other histories, and power cuts.

import { strict as assert } from 'node:assert';
import { ChunkPool } from '../../../common/base/chunk.ts';
import { crc32c } from '../../../common/base/hash/crc32c.ts';
import { ReadPath } from '../../../broker/host/replication/read/read-path.ts';
import { storageLimits } from '../../../broker/limits.ts';
import { offsetAfter } from '../../../broker/log/read/log-reader.ts';
import { closeLogStore } from '../../../broker/log/recovery/store-open.ts';
import { readClosedFolders } from '../../../broker/log/repair/closed-folders.ts';
import { CorruptLogError } from '../../../broker/log/corrupt-log.ts';
import { type BatchSource, unknownCompaction } from '../../../broker/log/repair/batch-source.ts';
import { readIntactBatches } from '../../../broker/log/repair/intact-batches.ts';
import { DiskError } from '../../../common/port/disk.ts';
import { batchHeaderBytes, batchLastOffset, placeBatch } from '../../../common/protocol/record-batch.ts';
import { batchOf, batchOfBytes, record } from '../../support/wire/batch.ts';
import { CompactionFixture } from '../log/compaction-fixture.ts';
import { SimTimers } from '../world/sim-timers.ts';
import {
  contentOf,
  damage,
  damageIn,
  keyed,
  plain,
  positionOf,
  repair,
  type Replica,
  replicaOf,
  zero,
} from './replicas.ts';

export const stories: Record<string, () => Promise<void>> = {};
const story = (title: string, run: () => Promise<void>): void => void (stories[title] = run);

story('a flipped bit in any byte is found, and repaired in place', async () => {
  const script = 'a=1 b=2,c=3 d=4 e=5';
  const replica = await replicaOf(script, plain);
  const source = await replicaOf(script, plain);
  for (let position = 0; position < replica.log.size; position++)
    for (const bit of [1, 128]) {
      damage(replica, position, 1, (byte) => byte ^ bit);
      assert.equal((await damageIn(replica)).length, 1, `damage of byte ${position} is not found`);
      assert.equal(await repair(replica, source), 'in place', `byte ${position}`);
      assert.deepEqual(replica.batches(), source.batches(), `byte ${position}`);
    }
});

story('two replicas repair each other, although each has lost the headers of adjacent batches', async () => {
  const script = 'a=0 a=1 a=2 a=3 a=4 a=5 a=6';
  const one = await replicaOf(script, plain);
  const other = await replicaOf(script, plain);
  const intact = one.batches();
  const { length } = intact[0]!;
  damage(one, length + 30, 2 * length - 30, zero);
  damage(other, 3 * length, length, zero);
  damage(other, 0, 20, zero);
  assert.equal(await repair(one, other), 'in place', 'the repair has failed');
  assert.equal(await repair(other, one), 'in place', 'the repair has failed');
  assert.deepEqual([one.batches(), other.batches()], [intact, intact]);
});

story('one range gets its batches from two sources', async () => {
  const replicas = await Promise.all([1, 2, 3].map(() => replicaOf('a=0 a=1 a=2 a=3', plain)));
  const [replica, one, other] = replicas as [Replica, Replica, Replica];
  const { length } = replica.batches()[0]!;
  damage(replica, length, 2 * length, zero);
  damage(one, length + 65);
  damage(other, 2 * length + 65);
  assert.equal(await repair(replica, one), 'not repaired', 'a wrong batch is taken');
  assert.equal(await repair(replica, one, other), 'in place', 'the repair has failed');
  assert.equal(await contentOf(replica), 'a=0 a=1 a=2 a=3', 'the log has wrong records');
});

story('a batch of another leader epoch at the same offset is not taken', async () => {
  const replica = await replicaOf('a=1 b=2', plain);
  const source = await replicaOf('a=1', plain);
  await source.append(batchOf([keyed('b=9')]), source.stored, 1);
  damage(replica, replica.log.size - 1);
  assert.equal(await repair(replica, source), 'not repaired', 'a wrong batch is taken');
});

story('a gap proves nothing if another leader epoch at the same offset is compacted', async () => {
  const replica = await replicaOf('a=1 b=2 c=3');
  const source = await replicaOf('a=1');
  for (const word of ['x=1', 'x=2', 'x=3']) await source.append(batchOf([keyed(word)]), source.stored, 1);
  await source.clean();
  damage(replica, replica.log.size - 1);
  assert.equal(await repair(replica, source), 'not repaired', 'a wrong batch is taken');
});

story('a source that ends before the range, or sends a damaged batch, repairs nothing', async () => {
  const [replica, short, whole] = await Promise.all(
    ['a=1 b=2', 'a=1', 'a=1 b=2'].map((one) => replicaOf(one, plain)),
  );
  const garbling: BatchSource = async (wanted) => {
    const read = await readIntactBatches(whole!.stored, wanted);
    return { ...read, batches: read.batches.map((batch) => batch.with(-1, 99)) };
  };
  damage(replica!, replica!.log.size - 1);
  assert.equal(await repair(replica!, short!, garbling), 'not repaired', 'a wrong batch is taken');
});

story('a batch inside of a record is not taken for the end of the damage', async () => {
  const inner = batchOf([keyed('b=forged')]);
  placeBatch(inner, 0, 1, 0);
  const replica = await replicaOf('a=1', plain);
  // The low half of the next base offset alone would confirm it.
  await replica.append(batchOf([record(Buffer.concat([inner, Uint8Array.of(9, 9, 9, 9, 0, 0, 0, 2)]))]));
  await replica.append(batchOf([keyed('c=3')]));
  damage(replica, positionOf(replica, 1), 20, zero);
  const ranges = await damageIn(replica);
  assert.deepEqual(
    ranges.map(({ start, end }) => [start.offset, end.offset]),
    [[1, 2]],
    'a record counts as a batch',
  );
});

story('a damaged length allocates no memory for the bytes that it claims', async () => {
  const replica = await replicaOf('a=1', {
    config: { ...plain.config, segmentBytes: 1 << 30, flushMode: 'replicated' },
  });
  for (let count = 0; count < 40; count++) await replica.append(batchOfBytes(250_000));
  damage(replica, 9, 1, () => 0x90);
  const file = replica.log.context.files.use(replica.log.active.logPath);
  const read = file.read.bind(file);
  let longest = 0;
  file.read = (into, position) => {
    longest = Math.max(longest, into.length);
    return read(into, position);
  };
  assert.equal((await damageIn(replica)).length, 1);
  await assert.rejects(replica.cold(0, 1_000), CorruptLogError);
  assert.ok(longest < 1 << 20, `${longest} bytes were read at once`);
});

story('a length that is damaged between two reads of a scan leads to no negative position', async () => {
  for (const batch of [0, 1, 2, 3])
    for (let damagedAt = 1, reads = Infinity; damagedAt <= reads; damagedAt++) {
      const replica = await replicaOf('a=0 a=1 a=2 a=3', plain);
      const signOfLength = positionOf(replica, batch) + 8;
      damage(replica, positionOf(replica, 1) + 65);
      const file = replica.log.context.files.use(replica.log.active.logPath);
      const read = file.read.bind(file);
      reads = 0;
      file.read = (into, position) => {
        assert.ok(position >= 0, `a read at position ${position}`);
        if (++reads === damagedAt) damage(replica, signOfLength, 1, (byte) => byte ^ 128);
        return read(into, position);
      };
      assert.notDeepEqual(await damageIn(replica), []);
    }
});

story('a page that the device cannot read is written again', async () => {
  const replica = await replicaOf('a=1', plain);
  const source = await replicaOf('a=1', plain);
  const batch = batchOfBytes(1_000);
  for (const one of [replica, source])
    for (let count = 0; count < 12; count++) await one.append(batch.slice());
  const file = replica.log.context.files.use(replica.log.active.logPath);
  const read = file.read.bind(file);
  const writeSync = file.writeSync.bind(file);
  let isBad = true;
  file.read = async (into, position) => {
    if (isBad && position < 8192 && position + into.length > 4096)
      throw new DiskError('io', file.path, 'EIO');
    return read(into, position);
  };
  file.writeSync = (buffers, position) => {
    isBad = false;
    writeSync(buffers, position);
  };
  assert.equal(await repair(replica, source), 'in place', 'the repair has failed');
  assert.deepEqual([isBad, replica.batches()], [false, source.batches()]);
});

story('a file that has lost its end gets it back', async () => {
  const script = 'a=1 b=2 c=3 | d=4';
  const replica = await replicaOf(script, plain);
  const source = await replicaOf(script, plain);
  await replica.opened.checkpointer.run();
  replica.log.context.files.use(replica.log.segments[0]!.logPath).truncate(positionOf(replica, 1));
  await replica.restart();
  assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
  assert.equal(await contentOf(replica), 'a=1 b=2 c=3 d=4', 'the log has wrong records');
});

for (const isCleaned of [false, true])
  story(
    `a deleted segment of a log that ${isCleaned ? 'was' : 'will be'} compacted is not skipped, and returns`,
    async () => {
      const script = 'x=0 a=1 | b=2 T:t=aborted abort | c=3 x=1';
      const config = { segmentBytes: 250 };
      const replica = await replicaOf(script, { config });
      const source = await replicaOf(script, { config });
      if (isCleaned) await replica.clean();
      await closeLogStore(replica.opened.store, replica.opened.checkpointer, 1);
      replica.disk.remove(replica.log.segments[1]!.logPath);
      await replica.start();
      await replica.append(batchOf([keyed('c=4')]));
      assert.equal(await replica.clean(), 0, 'a cleaning hides missing records');
      const pool = new ChunkPool({ chunkBytesMin: 1024, freeBytesMax: 0 });
      const inAdvance = { tasks: new SimTimers(), limits: storageLimits.sequentialReads };
      const path = new ReadPath({ pool, crc32c, coldReadsMax: 1, inAdvance });
      const range = { limitOffset: 8, minOneBatch: true, maxBytes: 1 << 20 };
      assert.equal(offsetAfter(await path.read(replica.log, { ...range, offset: 0 })), 2);
      await assert.rejects(
        async () => path.read(replica.log, { ...range, offset: 2 }),
        CorruptLogError,
        'records are skipped',
      );
      assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
      await replica.clean();
      assert.equal(await contentOf(replica), 'a=1 b=2 x=1 c=4', 'the log has wrong records');
    },
  );

story(
  'a gap between two compacted segments is no damage if a proof lists it, or may be missing',
  async () => {
    const replica = await replicaOf('a=1');
    const far = batchOf([keyed('b=2')]);
    placeBatch(far, 0, 2 ** 33, 0);
    replica.opened.store.adopt(replica.stored, far, undefined);
    replica.opened.store.endOfTurn();
    for (const hasProof of [true, false]) {
      if (!hasProof) replica.stored.setUnprovenEnd(1);
      if (!hasProof) replica.disk.remove(replica.log.segments[0]!.path('.offsetproof'));
      await replica.restart();
      assert.equal(await contentOf(replica), 'a=1 b=2');
      assert.equal(offsetAfter(await replica.cold(1)), 2 ** 33 + 1);
    }
  },
);

/** The directory of the replica answers as one that a start could not open. */
const closed =
  ({ opened, log }: Replica): BatchSource =>
  (wanted) =>
    readClosedFolders(
      opened.store.context,
      { topicId: log.topicId, partition: 0, unopened: log.directory },
      wanted,
    );

story(
  'a closed directory does not give a lowered batch in the place of the damaged one before it',
  async () => {
    const script = 'a=0 b=1 c=2 d=3 e=4';
    const replica = await replicaOf(script, plain);
    const source = await replicaOf(script, plain);
    const intact = await replicaOf(script, plain);
    const lowered = positionOf(source, 2) + 7;
    for (const one of [replica, source]) damage(one, positionOf(one, 1) + 65);
    damage(source, lowered, 1, (byte) => byte - 1);
    await repair(replica, closed(source), intact);
    assert.equal(await contentOf(replica), 'a=0 b=1 c=2 d=3 e=4', 'a wrong batch is taken');
  },
);

story(
  'a closed directory gives the batch after a destroyed one, also its last one or one before a gap',
  async () => {
    for (const script of ['a=0 b=1 c=2', 'a=0 b=1 c=2 x=0 d=3 x=1 |']) {
      const replica = await replicaOf(script);
      const source = await replicaOf(script);
      if (script.endsWith('|')) await source.clean();
      const position = positionOf(source, 2);
      damage(source, positionOf(source, 1), batchHeaderBytes, zero);
      damage(replica, position + 65);
      assert.equal(await repair(replica, closed(source)), 'in place', 'the repair has failed');
    }
  },
);

const table = 'x=0 a=1,b=1 y=0 | a=2 z=0';

story(
  'the active segment takes a batch that the source has compacted, and the log then counts as compacted',
  async () => {
    const replica = await replicaOf(table.replace(' |', ''));
    const source = await replicaOf(table);
    await source.clean();
    damage(replica, positionOf(replica, 1) + 65);
    assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
    await replica.cutPower();
    assert.equal(await contentOf(replica), 'x=0 b=1 y=0 a=2 z=0', 'the log has wrong records');
    assert.equal(replica.stored.compactionEnd, 6, 'the log does not count as compacted');
  },
);

story(
  'records that return from a source with less compaction are compacted again, also after a power cut',
  async () => {
    const replica = await replicaOf(table);
    const source = await replicaOf(table);
    await replica.clean();
    damage(replica, positionOf(replica, 1) + 65);
    assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
    await replica.cutPower();
    assert.equal(await contentOf(replica), 'x=0 a=1 b=1 y=0 a=2 z=0', 'the log has wrong records');
    assert.equal(replica.log.cleanedOffset, 0, 'the other replicas must keep their tombstones');
    await replica.clean();
    assert.equal(await contentOf(replica), 'x=0 b=1 y=0 a=2 z=0', 'the log has wrong records');
  },
);

story('a source that may be outdated gives only batches with the same checksum or size', async () => {
  const replica = await replicaOf(table);
  const source = await replicaOf(table);
  const outdated: BatchSource = async (wanted) => ({
    ...(await readIntactBatches(source.stored, wanted)),
    compactionEnd: unknownCompaction,
  });
  await replica.clean();
  for (const position of [18, 65]) {
    damage(replica, position);
    assert.equal(await repair(replica, outdated), 'in place', 'the repair has failed');
  }
  damage(replica, 0, 30, zero);
  assert.equal(await repair(replica, outdated), 'in place', 'the repair has failed');
  damage(replica, positionOf(replica, 1) + 65);
  assert.equal(await repair(replica, outdated), 'not repaired', 'a wrong batch is taken');
});

story(
  'compacted replicas repair each other, although one lacks a batch that is damaged in the other',
  async () => {
    const script = 'x=0 a=1 b=1,c=1 y=0 | a=2 c=2';
    const replica = await replicaOf(script);
    const source = await replicaOf(script);
    await replica.clean();
    damage(replica, positionOf(replica, 1) + 65);
    damage(source, positionOf(source, 1) + 65);
    assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
    assert.equal(await repair(source, replica), 'swapped', 'the repair has failed');
    for (const one of [replica, source])
      assert.equal(await contentOf(one), 'x=0 b=1 c=1 y=0 a=2 c=2', 'the log has wrong records');
  },
);

story('aborted records do not return into a copy that has no note of their abort', async () => {
  const script = 'x=0 y=0 T:a=aborted z=0 abort w=0 | v=0';
  const source = await replicaOf(script);
  const leader = await replicaOf(script);
  await leader.clean();
  const replica = await CompactionFixture.open();
  for (const batch of leader.batches()) replica.opened.store.adopt(replica.stored, batch, undefined);
  replica.opened.store.endOfTurn();
  replica.stored.raiseCompactionEnd(leader.stored.compactionEnd);
  const covering = replica.batches().findIndex((batch) => batchLastOffset(batch, 0) >= 3);
  const from = positionOf(replica, 1);
  damage(replica, from, positionOf(replica, covering + 1) - from, zero);
  assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
  assert.equal(await contentOf(replica), 'x=0 y=0 z=0 w=0 v=0', 'the log has wrong records');
});

story('a repaired abort marker still hides its transaction', async () => {
  const script = 'T:a=aborted x=0,y=0 abort z=0 | y=1';
  const replica = await replicaOf(script);
  const source = await replicaOf(script);
  await source.clean();
  const from = positionOf(replica, 1);
  damage(replica, from, positionOf(replica, 3) - from, zero);
  assert.equal(await repair(replica, source), 'swapped', 'the repair has failed');
  await replica.cutPower();
  assert.equal(await contentOf(replica), 'x=0 z=0 y=1', 'the log has wrong records');
});

story('a power cut at any step of a swap leaves the damaged segment or the repaired one', async () => {
  for (let step = 1, isDone = false; !isDone; step++) {
    const replica = await replicaOf(table, { seed: step });
    const source = await replicaOf(table);
    await source.clean();
    await replica.opened.checkpointer.run();
    damage(replica, positionOf(replica, 1) + 65);
    await replica.log.context.files.use(replica.log.segments[0]!.logPath).sync();
    const { disk } = replica;
    const wait = disk.wait.bind(disk);
    const cut = Promise.withResolvers<boolean>();
    let steps = 0;
    disk.wait = (kind, bytes) => {
      if (++steps < step) return wait(kind, bytes);
      cut.resolve(false);
      return new Promise(() => {});
    };
    isDone = await Promise.race([cut.promise, repair(replica, source).then(() => true)]);
    await replica.cutPower();
    await repair(replica, source);
    assert.equal(await contentOf(replica), 'x=0 b=1 y=0 a=2 z=0', `step ${step}`);
    assert.ok(!isDone || step > 8, 'the steps of the disk are counted');
  }
});

story('a read reports a wrong leader epoch, and serves the batch with the right one', async () => {
  const replica = await replicaOf('a=1', plain);
  for (const word of ['b=2', 'c=3']) await replica.append(batchOf([keyed(word)]), replica.stored, 4);
  const written = Buffer.concat(replica.batches());
  const position = positionOf(replica, 1);
  // The first batch of an epoch now looks like the last one of the epoch before.
  damage(replica, position + 15);
  assert.deepEqual(Buffer.concat((await replica.cold(0)).parts), written, 'a wrong batch is served');
  assert.deepEqual(
    replica.log.quarantined.positions.map((one) => one.position),
    [position],
    'the damage is not found',
  );
});

story('a lowered base offset is no gap, also where the index has an entry for its batch', async () => {
  const script = 'a=0 a=1 a=2 a=3 a=4 a=5';
  const replica = await replicaOf(script, plain);
  const { value: position } = (await replica.log.active.indexes.entryAt(4))!;
  assert.equal(position, positionOf(replica, 4));
  damage(replica, position + 7);
  // A broker asks its own page cache first.
  assert.equal(await repair(replica, replica), 'not repaired', 'a wrong batch is taken');
  assert.equal(await repair(replica, await replicaOf(script, plain)), 'in place', 'the repair has failed');
});

story('the indexes get complete, although their scan has followed a damaged length', async () => {
  const script = 'a=0 a=1 a=2 a=3 a=4 a=5 a=6 a=7';
  const replica = await replicaOf(script, plain);
  damage(replica, positionOf(replica, 2) + 10, 1, (byte) => byte ^ 1);
  await replica.restart();
  const file = replica.log.context.files.use(replica.log.active.logPath);
  const read = file.read.bind(file);
  let reads = 0;
  file.read = (into, position) => {
    assert.ok(++reads < 1_000, 'a scan does not end');
    return read(into, position);
  };
  assert.equal(await repair(replica, await replicaOf(script, plain)), 'in place', 'the repair has failed');
  assert.equal((await replica.cold(7)).bytes, replica.batches()[7]!.length);
  assert.ok(replica.log.active.indexes.isComplete);
});

story('a start that scans a damaged leader epoch keeps the epochs of its checkpoint', async () => {
  const [replica, source] = await Promise.all([1, 2].map(() => replicaOf('T:a=0 abort', plain)));
  for (const one of [replica!, source!]) {
    // The start scans the batches after this producer snapshot.
    await one.opened.checkpointer.run();
    for (const word of ['b=1', 'c=2', 'd=3']) await one.append(batchOf([keyed(word)]), one.stored, 1);
    await one.opened.checkpointer.run();
  }
  damage(replica!, positionOf(replica!, 3) + 15);
  await replica!.log.context.files.use(replica!.log.active.logPath).sync();
  await replica!.cutPower();
  assert.deepEqual(replica!.log.epochs.starts, source!.log.epochs.starts, 'the epochs are wrong');
  assert.equal(await repair(replica!, source!), 'in place', 'the repair has failed');
  assert.deepEqual(replica!.batches(), source!.batches());
});

story('an index that has taken a damaged timestamp forgets it', async () => {
  const script = 'a=0 a=1 a=2 a=3 a=4';
  const replica = await replicaOf(script, plain);
  damage(replica, positionOf(replica, 2) + 37);
  await replica.restart();
  const { active } = replica.log;
  await active.indexes.complete();
  assert.ok(active.knownMaxTimestamp! > 1000);
  assert.equal(await repair(replica, await replicaOf(script, plain)), 'in place', 'the repair has failed');
  await active.indexes.complete();
  assert.equal(active.knownMaxTimestamp, 1000);
});

story('a source reports its own damage, and many old reports do not keep out a new one', async () => {
  const source = await replicaOf('a=0 a=1', plain);
  const { log } = source;
  damage(source, log.size - 1);
  await readIntactBatches(source.stored, { startOffset: 1, endOffset: 2, dropsAborted: false });
  assert.equal(log.quarantined.positions[0]?.position, positionOf(source, 1));
  for (let position = 0; position < 64; position++)
    assert.ok(log.quarantine(new CorruptLogError(log.active.logPath, position, 'damage')));
  assert.equal(log.quarantined.size, 64);
});
