/** A topic that has grown from 1 to 2 partitions, with a group that is behind. */
import assert from 'node:assert/strict';
import { ReadingGroup } from '../readers/reading-group.ts';
import type { Actors } from '../scenario/scenario.ts';
import { grow, strict } from './count-changes.ts';

/** The group has committed the first of two records in partition 0. A third record is in the new partition. */
export async function grownWithBacklog(actors: Actors): Promise<ReadingGroup> {
  const { cluster, client } = actors;
  const group = await ReadingGroup.start(actors, strict);
  await group.write(2);
  await group.commit(1);
  await grow(actors, 2);
  await cluster.untilWhole();
  assert.equal(await client.write(cluster.partitions()[1]!.leader, 'new', { partition: 1 }), 0);
  return group;
}

export async function readNew({ cluster, client }: Actors): Promise<unknown> {
  await cluster.world.sleep(1_000);
  return client.read(cluster.partitions()[1]!.leader, { partition: 1 });
}

export async function staleProducer(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  const group = await grownWithBacklog(actors);
  assert.deepEqual(await readNew(actors), []);
  await group.write(1);
  await client.write(cluster.partitions()[1]!.leader, 'newer', { partition: 1 });
  await group.commit(2);
  assert.deepEqual(
    await readNew(actors),
    ['new'],
    'a record behind a later write of a stale producer is withheld',
  );
  await group.commit(3);
  assert.deepEqual(await readNew(actors), ['new', 'newer']);
}
