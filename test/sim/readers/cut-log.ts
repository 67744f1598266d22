/** Steps of the stories in which an unclean election removes the end of a log. */
import assert from 'node:assert/strict';
import type { Actors } from '../scenario/scenario.ts';
import { ReadingGroup } from './reading-group.ts';

export async function writeRecords({ cluster, client }: Actors, count: number): Promise<void> {
  for (let done = 0; done < count; done++)
    assert.equal(typeof (await client.write(cluster.partition().leader, 'value')), 'number');
}

/** Broker 1 leads the topic, and has 5 records. Broker 2 has 2 of them, and is down. The first of `coordinators` has the group. */
export async function withShortReplica(
  actors: Actors,
  coordinators: readonly number[] = [3],
): Promise<ReadingGroup> {
  const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' };
  const group = await ReadingGroup.start(actors, configs, coordinators);
  await writeRecords(actors, 2);
  await actors.cluster.stop(2);
  await writeRecords(actors, 3);
  return group;
}

/** Stops the leader, and starts the other replica, which is then elected. */
export async function electOther({ cluster }: Actors): Promise<void> {
  const { leader } = cluster.partition();
  const other = 3 - leader;
  cluster.kill(leader);
  await cluster.start([other]);
  await cluster.until(() => cluster.replica(other).leader !== undefined);
}
