/** A mirrored topic in a cluster with a bucket: local retention, and the restore of the whole cluster. */
import assert from 'node:assert/strict';
import {
  forwardedProducerId,
  resetProducerId,
} from '../../../../broker/core/partition/producer-id-ranges.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { restoring } from '../../remote/restore-fixture.ts';
import { tiered } from '../../remote/tiered-fixture.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory } from '../two-clusters.ts';
import { simProducer } from '../../transactions/sim-producer.ts';
import { failOver, producersOn, resumeMirror, startCopy, untilCopied, writeAs } from './steps.ts';

async function loseAndRestore(side: MirrorSide): Promise<void> {
  await takeRestorePoint(side.cluster);
  side.erase(1);
  await side.startWith(1, [restoring]);
  await side.eventually('the restored broker leads', () => side.leader() !== undefined);
}

mirrorStory(
  'a restore leaves a copied transaction open, so that its source can commit it',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    const producer = simProducer(source.cluster, 'payments');
    const identity = await producer.init({ timeoutMs: 600_000 });
    await producer.produce(identity, { topic: orders, value: 'paid' });
    await startCopy(clusters);
    await loseAndRestore(target);
    assert.equal(target.log(1).logEndOffset, 1, 'a restore appends no marker to a mirrored log');
    await producer.end(identity, true);
    // A restore pauses the mirrors.
    await resumeMirror(clusters);
    await untilCopied(clusters);
    assert.deepEqual(
      (await target.raw.served(1)).map(([, value]) => value),
      ['paid'],
    );
  },
  { target: { hasBucket: true } },
);

mirrorStory(
  'a restore derives the same producers from the reset marker',
  async (clusters) => {
    const { source, target } = clusters;
    await source.create(orders, 1);
    await writeAs(source, 7, 0);
    await writeAs(source, forwardedProducerId(8), 0);
    await startCopy(clusters);
    await failOver(clusters);
    await loseAndRestore(target);
    assert.deepEqual(producersOn(target, 1), [`${resetProducerId}@2`, '8@1']);
  },
  { target: { hasBucket: true } },
);

mirrorStory(
  'local retention moves the records of a mirrored topic to the bucket, where they stay',
  async (clusters) => {
    const { source, target, world } = clusters;
    await source.create(orders, 1, { ...tiered, 'retention.ms': '5000' });
    await source.client.produce(orders, ['old']);
    await startCopy(clusters);
    await target.eventually('the record has left the disk', () => target.log(1).localStartOffset === 1);
    await world.sleep(20_000);
    assert.deepEqual(await target.client.read(orders), ['old']);
  },
  {
    source: { hasBucket: true, settings: ['log.retention.check.interval.ms=3600000'] },
    target: { hasBucket: true, settings: ['log.retention.check.interval.ms=1000'] },
  },
);
