/** A standby misses a fold, and also the tombstones that follow it. Its closed partition still has the deleted keys. */
import assert from 'node:assert/strict';
import { orders } from '../../scenario/scripted-cluster.ts';
import { cut, leave, recovery, stateOf, untilCopied } from '../cut/cut-steps.ts';
import { mirrorStory } from '../two-clusters.ts';
import { compacted, fold, mirrorOf, put, tableOf, untilListed, untilPhase } from './fold-steps.ts';

const eager = { 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0', 'delete.retention.ms': '5000' };

mirrorStory(
  'an empty target of a fold reports missed tombstones, and a recovery removes their keys',
  async ({ source, target, world }) => {
    await source.create(orders, 2, { ...compacted, ...eager });
    await put(source, 1, 'b=old', 'c=old');
    await mirrorOf(target, source);
    await untilCopied(target, source);
    await target.stop(1);
    await fold(source, 1);
    await untilPhase(source, 'done');
    for (const entry of ['b=', 'a=new', 'a=new', 'a=new']) {
      await put(source, 0, entry);
      await world.sleep(8_000);
    }
    await target.start([1]);
    await world.sleep(15_000);
    assert.equal(stateOf(target)!.partitions[0]!.failure, 'missed-deletions');
    await cut(target, recovery);
    await untilListed(target, 1);
    await leave(target, 'stop');
    assert.deepEqual(await tableOf(target), [['a=new', 'c=old']]);
  },
  { source: { settings: ['log.cleaner.backoff.ms=1000'] } },
);
