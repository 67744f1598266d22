/** The source cluster changes the partition count of a topic with `caudal.ordering=strict`, while the group `slow` lags. */
import assert from 'node:assert/strict';
import type { FetchResponse } from '../../../../common/protocol/generated/fetch.ts';
import { ClusterClient } from '../../../support/wire/cluster-client.ts';
import { orders } from '../../scenario/scripted-cluster.ts';
import { assertEqual, grow, leave, untilCopied } from '../cut/cut-steps.ts';
import type { MirrorSide } from '../mirror-side.ts';
import { mirrorStory, type TwoClusters } from '../two-clusters.ts';
import {
  assertHealthy,
  beginStandby,
  entriesOf,
  fold,
  mirrorOf,
  plain,
  put,
  untilPhase,
} from './fold-steps.ts';

const strict = { ...plain, 'caudal.ordering': 'strict' };

const commit = (side: MirrorSide, groupId: string, offsets: Record<number, number>): Promise<void> =>
  new ClusterClient(side.cluster).mustCommit(groupId, orders, offsets);

const untilRead = (side: MirrorSide, partition: number, entry: string): Promise<void> =>
  side.eventually(`consumers get ${entry}`, async () => (await entriesOf(side))[partition]!.includes(entry));

async function assertWithheld({ world }: TwoClusters, side: MirrorSide, entry: string): Promise<void> {
  // A barrier releases nothing in the first 15 seconds of a copy.
  await world.sleep(22_000);
  assert.ok(!(await entriesOf(side)).flat().includes(entry), `no consumer gets ${entry} yet`);
}

mirrorStory(
  'a mirror copies a new partition at once, and its consumers wait, also after a failover',
  async (clusters) => {
    const { source, target } = clusters;
    await beginStandby(clusters, strict);
    await commit(source, 'slow', { 0: 1, 1: 1 });
    await grow(source, 4);
    await put(source, 3, 'd=new');
    await assertEqual(target, source);
    await assertHealthy(target);
    await assertWithheld(clusters, source, 'd=new');
    await assertWithheld(clusters, target, 'd=new');
    source.kill(1);
    await leave(target, 'stop');
    await assertWithheld(clusters, target, 'd=new');
    await commit(target, 'slow', { 1: 3 });
    await untilRead(target, 3, 'd=new');
  },
);

mirrorStory('a mirror copies the target of a fold at once, and its consumers wait', async (clusters) => {
  const { source, target } = clusters;
  await beginStandby(clusters, strict);
  await commit(source, 'slow', { 0: 1, 1: 1 });
  await fold(source, 1);
  await untilPhase(source, 'drain');
  await put(source, 1, 'd=new');
  await assertEqual(target, source);
  await assertWithheld(clusters, target, 'd=new');
  await commit(source, 'slow', { 1: 3 });
  await untilRead(target, 0, 'd=new');
});

mirrorStory('a first copy during a barrier withholds the new records too', async (clusters) => {
  const { source, target } = clusters;
  await source.create(orders, 1, strict);
  await put(source, 0, 'a=old', 'b=old');
  await commit(source, 'slow', { 0: 1 });
  await grow(source, 2);
  await put(source, 1, 'b=new');
  await mirrorOf(target, source);
  await untilCopied(target, source);
  await assertWithheld(clusters, target, 'b=new');
});

mirrorStory('a new record of a key waits for an older one that is not copied yet', async (clusters) => {
  const { source, target } = clusters;
  const { changes } = clusters.watchLink();
  await beginStandby(clusters, strict);
  await commit(target, 'reader', { 0: 1, 1: 3 });
  changes.set('Fetch', ({ responses }: FetchResponse) => {
    for (const answer of responses.flatMap(({ partitions }) => partitions))
      if (answer.partitionIndex === 1) answer.records = new Uint8Array(0);
  });
  await put(source, 1, 'd=second');
  await grow(source, 4);
  await put(source, 3, 'd=third');
  await target.eventually('the new partition is copied', () => target.leader(orders, 3)?.highWatermark === 1);
  await assertWithheld(clusters, target, 'd=third');
  changes.delete('Fetch');
  await untilRead(target, 1, 'd=second');
  await commit(target, 'reader', { 1: 4 });
  await untilRead(target, 3, 'd=third');
});

mirrorStory('a barrier without groups waits for an old partition whose copy lags', async (clusters) => {
  const { source, target } = clusters;
  const { changes } = clusters.watchLink();
  await beginStandby(clusters, { ...strict, 'caudal.ordering.timeout.ms': '40000' });
  changes.set('Fetch', ({ responses }: FetchResponse) => {
    for (const answer of responses.flatMap(({ partitions }) => partitions))
      if (answer.partitionIndex === 1) answer.records = new Uint8Array(0);
  });
  await put(source, 1, 'd=second');
  await grow(source, 4);
  await put(source, 3, 'd=third');
  await target.eventually('the new partition is copied', () => target.leader(orders, 3)?.highWatermark === 1);
  // This lasts beyond half of the timeout, when the barrier first tries to end.
  await assertWithheld(clusters, target, 'd=third');
  changes.delete('Fetch');
  await untilRead(target, 3, 'd=third');
});
