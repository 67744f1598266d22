// Random work on the write-ahead log, with a power cut before, during and after every durable effect, and several outcomes of each
// cut. Another test restarts the log many times, each time after a power cut or a kill. CAUDAL_SEED sets the first seed,
// TEST_SCALE multiplies the number of seeds.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Prng } from '../../../common/base/prng.ts';
import { inCi, seedCount } from '../../support/length.ts';
import { seedOfRun } from '../../support/seed.ts';
import { check, makeDisk, recover, runWorkload } from './wal-workload.ts';

const seeds = seedCount(inCi(1, 2));
const firstSeed = seedOfRun(1);

for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
  test(`a power cut at any durable effect loses no durable entry, seed ${seed}`, async () => {
    const steps = 250;
    const whole = await makeDisk(new Prng(seed));
    await runWorkload(whole.disk, whole.timers, new Prng(seed + 1_000_000), steps);
    const effects = whole.disk.effectCount;
    assert.ok(effects > 30, `the workload has ${effects} effects`);
    let cuts = 0;
    for (let number = 0; number < effects; number++) {
      for (const verdict of ['cut-before', 'cut-during', 'cut-after'] as const) {
        const { disk, timers } = await makeDisk(new Prng(seed));
        disk.onDurableEffect((effect) => (effect.number === number ? verdict : 'go-on'));
        const workload = await runWorkload(disk, timers, new Prng(seed + 1_000_000), steps);
        if (!disk.isDead) continue;
        for (let outcome = 0; outcome < (verdict === 'cut-during' ? 4 : 1); outcome++) {
          const context = `seed ${seed}, effect ${number}, ${verdict}, outcome ${outcome}`;
          const prng = new Prng(number * 16 + outcome);
          const { entries } = await recover(disk, prng).catch((error: unknown) => {
            throw new Error(context, { cause: error });
          });
          check(workload, entries, context);
          cuts++;
        }
      }
    }
    assert.ok(cuts > effects);
  });
}

for (let seed = firstSeed; seed < firstSeed + 20 * seeds; seed++) {
  test(`repeated power cuts and kills lose no durable entry, seed ${seed}`, async () => {
    const prng = new Prng(seed);
    let { disk, timers } = await makeDisk(prng.fork());
    let before: string[] = [];
    for (let life = 0; life < 8; life++) {
      const context = `seed ${seed}, life ${life}`;
      const kill = prng.chance(0.3);
      const cutAt = disk.effectCount + prng.below(prng.chance(0.3) ? 6 : 120);
      const verdict = prng.pick(['cut-before', 'cut-during', 'cut-after'] as const);
      disk.onDurableEffect((effect) => (!kill && effect.number >= cutAt ? verdict : 'go-on'));
      const workload = await runWorkload(disk, timers, prng.fork(), kill ? prng.below(200) : 400);
      const end = kill ? 'afterKill' : 'survivor';
      const next = await recover(disk, prng, end).catch((error: unknown) => {
        throw new Error(context, { cause: error });
      });
      if (workload.models.length > 0) check(workload, next.entries, context);
      else if (next.entries.length > 0) assert.deepEqual(next.entries, before, context);
      before = next.entries;
      disk = next.left;
      timers = next.timers;
    }
  });
}
