/** The bystanders of `test/support/wire/bystanders.ts` on real brokers. */
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { committedOffsets } from '../../../client/groups/group-offsets.ts';
import type { CaudalPeer } from '../../support/caudal.ts';
import { logBytesIn } from '../../support/log-bytes.ts';
import { skipWithoutGarage, startGarage } from '../../support/programs/s3/garage.ts';
import type { S3Server } from '../../support/programs/s3/s3-server.ts';
import { until } from '../../support/until.ts';
import { bystanderGroup, Bystanders, tieredBystander } from '../../support/wire/bystanders.ts';
import { WireClient } from '../../support/wire/client.ts';
import { withClient, withWire } from './faults.ts';
import { eventually } from './section.ts';

/** One for all cases of a file. On a machine without an S3 server, there is no tiered bystander. */
export const s3Server: S3Server | undefined =
  (await skipWithoutGarage()) === false ? await startGarage() : undefined;
after(() => s3Server?.remove());

/** The settings that a broker or a cluster needs for the tiered bystander, with a new bucket. */
export const bystanderSettings = async (): Promise<Record<string, string>> => ({
  'log.retention.check.interval.ms': '250',
  ...(await s3Server?.newBucket())?.settings,
});

/**
 * Creates the bystanders, and returns their check. `brokers` are in the order of their ids, and the first must
 * run. A cluster needs `offsets.topic.num.partitions=1`.
 */
export async function addBystanders(
  brokers: () => readonly CaudalPeer[],
  replicas: readonly number[] = [1],
): Promise<() => Promise<void>> {
  const first = (): CaudalPeer => brokers()[0]!;
  const clients: WireClient[] = [];
  const closing = (work: Promise<void>): Promise<void> =>
    work.finally(() => Promise.all(clients.splice(0).map((client) => client.close())));
  const bystanders = new Bystanders(async (topic) => {
    const { partitions } = await withClient(first(), (cluster) => cluster.routeWhenReady(topic));
    const leader = brokers()[partitions[0]!.leaderId - 1] ?? assert.fail(`${topic} has no leader`);
    clients.push(await WireClient.connect(leader.bootstrap));
    return clients.at(-1)!;
  }, s3Server !== undefined);
  const untilUploaded = (): Promise<void> =>
    until(
      'the record is only in the bucket',
      async () => (await logBytesIn(`${first().dataFolder}/${tieredBystander}-0`)) === 0,
    );
  await withClient(first(), (cluster) => committedOffsets(cluster, bystanderGroup));
  await closing(withWire(first(), (client) => bystanders.create(client, replicas, untilUploaded)));
  return async () => {
    // Leaders may still be moving, or listing the bucket.
    await eventually(() => closing(bystanders.assertUnchanged()));
    await closing(bystanders.extendLedger());
  };
}
