// A removal that keeps its records is interrupted at each of its durable effects. After the next start, each record is in the log or
// kept. The repeated removal then leaves each record in exactly one entry.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogStore } from '../../../broker/log/log-store.ts';
import type { StoredPartition } from '../../../broker/log/stored-partition.ts';
import type { Offset } from '../../../common/base/brand.ts';
import { batchOf, record } from '../../support/wire/batch.ts';
import { seedCount } from '../../support/length.ts';
import { Follower } from '../log/follower.ts';
import { keptLines, valuesOf } from '../removal/kept-values.ts';
import { settle } from './store-fixture.ts';

const written = ['0', '1', '2', '3', '4', '5'];

interface Removal {
  readonly run: (store: LogStore, stored: StoredPartition) => Promise<unknown>;
  readonly kept: string;
}

const removals: Readonly<Record<string, Removal>> = {
  'a truncation inside a segment': {
    run: (store, stored) => store.truncator.truncate(stored, 1 as Offset, 'unclean-election'),
    kept: 'unclean-election: 1,2,3,4,5',
  },
  'a truncation between two segments': {
    run: (store, stored) => store.truncator.truncate(stored, 4 as Offset, 'mirror-cut'),
    kept: 'mirror-cut: 4,5',
  },
  'a restart': {
    run: (store, stored) => store.truncator.restartAt(stored, 9 as Offset, 'unchecked-replica'),
    kept: 'unchecked-replica: 0,1,2,3,4,5',
  },
  'three moves of the start': {
    run: async (store, stored) => {
      for (const offset of [1, 5, 6])
        await store.deleteRecordsBefore(stored, offset as Offset, 'source-start');
    },
    kept: 'source-start: 0,1,2,3,4,5',
  },
  'a drop': {
    run: (store, stored) => new Promise<void>((resolve) => store.drop(stored, 'topic-replaced', resolve)),
    kept: 'topic-replaced: 0,1,2,3,4,5',
  },
};

/** A checkpoint covers the first three records. The others are only in the write-ahead log and the page cache. */
async function filled(seed: number): Promise<Follower> {
  const follower = await Follower.start({ segmentBytes: 2_500 }, seed);
  for (const [offset, value] of written.entries()) {
    await follower.copy(offset, 1, batchOf([record(value.padEnd(900, '.'), { timestamp: 1 })]));
    if (offset === 2) await follower.checkpoint();
  }
  await settle();
  return follower;
}

/** Returns false if the removal has fewer effects. */
async function interrupt(follower: Follower, { run }: Removal, effect: number): Promise<boolean> {
  const { disk, life, stored, prng } = follower;
  const first = disk.effectCount;
  const cut = Promise.withResolvers<boolean>();
  disk.onDurableEffect(({ number }) => {
    if (number !== first + effect) return 'go-on';
    cut.resolve(true);
    return prng.pick(['cut-before', 'cut-during', 'cut-after'] as const);
  });
  const isCut = await Promise.race([run(life.opened.store, stored).then(() => false), cut.promise]);
  await settle(1);
  return isCut;
}

async function assertNoneLost(follower: Follower, where: string): Promise<void> {
  const { kept } = follower.life.opened.store;
  const { logStartOffset } = follower.stored.log;
  const inLog = follower.batches.flatMap(([offset]) => (offset! >= logStartOffset ? [String(offset)] : []));
  const inEntries = await Promise.all(kept.list().map((entry) => valuesOf(kept, entry)));
  assert.deepEqual([...new Set([...inLog, ...inEntries.flat()])].sort(), written, where);
}

const endings = {
  'a power cut': (follower: Follower) => follower.cutPower(),
  'the loss of all unsynced data': (follower: Follower) => follower.loseUnsynced(),
  'a kill': (follower: Follower) => follower.kill(),
};

for (const [name, removal] of Object.entries(removals))
  test(`${name} that keeps its records loses none in a crash at any step, and keeps none twice`, async () => {
    for (let seed = 0; seed < seedCount(1); seed++)
      for (const [ending, end] of Object.entries(endings))
        for (let effect = 0, isCut = true; isCut; effect++) {
          const where = `seed ${seed}, ${ending} at effect ${effect}`;
          const follower = await filled(1_000 * seed + effect);
          isCut = await interrupt(follower, removal, effect);
          await end(follower);
          await assertNoneLost(follower, where);
          await removal.run(follower.life.opened.store, follower.stored);
          await follower.loseUnsynced();
          assert.deepEqual(await keptLines(follower.life.opened.store.kept), [removal.kept], where);
        }
  });
