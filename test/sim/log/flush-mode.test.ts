// flush.mode changes while a log is written to. Once the partition is durable, its acknowledged records survive a power cut, even
// under continuous writes. The change back to replicated needs no preparation.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LeaderEpoch } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import type { StoredPartition } from '../../../broker/log/stored-partition.ts';
import {
  boot,
  type Life,
  newTopic,
  partitionOf,
  settle,
  type Topic,
  Topics,
} from '../crash/store-fixture.ts';
import { SimDisk } from '../world/sim-disk.ts';
import { timedBatch } from './log-fixture.ts';

interface Fixture {
  readonly life: Life;
  readonly topic: Topic;
  readonly stored: StoredPartition;
}

async function start(prng: Prng): Promise<Fixture> {
  const topic = newTopic(prng, 'r', 'replicated');
  const life = await boot(new SimDisk({ prng }), new Topics([['r', topic]]), prng);
  return { life, topic, stored: partitionOf(life, topic) };
}

function write({ life, stored }: Fixture): void {
  life.opened.store.append(stored, timedBatch([1, 2]), undefined, 0 as LeaderEpoch);
  life.opened.store.endOfTurn();
}

function setMode({ life, stored }: Fixture, flushMode: 'durable' | 'replicated'): void {
  life.opened.store.configure(stored, { ...stored.log.config, flushMode });
}

/** Runs a checkpoint, with writes in every turn until it ends. */
async function checkpointUnderWrites(fixture: Fixture): Promise<void> {
  let running = true;
  const checkpoint = fixture.life.housekeeping.checkpoint().then(() => {
    running = false;
  });
  for (let turn = 0; running && turn < 500; turn++) {
    write(fixture);
    await settle(1);
  }
  await checkpoint;
}

test('a log becomes durable under continuous writes, and its acknowledged records then survive a power cut', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const prng = new Prng(seed);
    const fixture = await start(prng);
    const { life, topic, stored } = fixture;
    for (let count = prng.between(1, 9); count > 0; count--) write(fixture);
    assert.equal(
      stored.acknowledgeableOffset,
      stored.log.logEndOffset,
      'replicated: the page cache is enough',
    );
    setMode(fixture, 'durable');
    await checkpointUnderWrites(fixture);
    assert.equal(stored.acksAfter, 'wal', `seed ${seed}`);
    for (let count = prng.between(0, 5); count > 0; count--) write(fixture);
    await settle(prng.between(0, 6));
    const acknowledgeable = stored.acknowledgeableOffset;
    life.disk.cut();
    const next = await boot(life.disk.survivor(prng), new Topics([['r', topic]]), prng);
    assert.deepEqual([...next.opened.damaged], [], `seed ${seed}`);
    const { log } = partitionOf(next, topic);
    assert.ok(log.logEndOffset >= acknowledgeable, `seed ${seed}: ${log.logEndOffset} of ${acknowledgeable}`);
  }
});

test('a log can be opened after a power cut at any moment of the change', async () => {
  for (let seed = 0; seed < 40; seed++) {
    const prng = new Prng(1000 + seed);
    const fixture = await start(prng);
    const { life, topic, stored } = fixture;
    for (let round = 0; round < 3; round++) {
      write(fixture);
      setMode(fixture, round % 2 === 0 ? 'durable' : 'replicated');
      if (round < 2) await checkpointUnderWrites(fixture);
    }
    const last = prng.between(0, 40);
    const checkpoint = life.housekeeping.checkpoint().catch(() => undefined);
    for (let turn = 0; turn < last; turn++) {
      write(fixture);
      await settle(1);
    }
    const promised = stored.acksAfter === 'wal' ? stored.durableOffset : stored.log.recoveryPoint;
    life.disk.cut();
    void checkpoint;
    const next = await boot(life.disk.survivor(prng), new Topics([['r', topic]]), prng);
    assert.deepEqual([...next.opened.damaged], [], `seed ${seed}`);
    assert.ok(partitionOf(next, topic).log.logEndOffset >= promised, `seed ${seed}`);
  }
});
