/**
 * An object can end between the records of a transaction and its marker. A log that continues after that object gets the marker again. A
 * mirror, or any other reader that goes by the markers, would otherwise see the transaction open, or ended by the producer's next marker.
 */
import assert from 'node:assert/strict';
import { batchBytes } from '../../../common/protocol/record-batch.ts';
import { markerIn } from '../../../common/protocol/transaction-marker.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { simProducer } from '../transactions/sim-producer.ts';
import { takeUncutPoint } from './cut/steps.ts';
import { eraseAndElect } from './election-fixture.ts';
import { loseAll, restore } from './restore-fixture.ts';
import { scenario, tiered, type TieredFixture } from './tiered-fixture.ts';

/** Leaves the record of a transaction at offset 0 in the bucket, and its marker only on the disk. Resolves to the end of the objects. */
async function uploadWithoutMarker(
  fixture: TieredFixture,
  commits: boolean,
  restarts: boolean,
): Promise<number> {
  const { cluster, admin } = fixture;
  await cluster.create(orders, [3], tiered);
  await takeUncutPoint(fixture);
  const begin = async (id: string) => {
    const producer = simProducer(admin.client, id);
    const identity = await producer.init({ timeoutMs: 600_000 });
    await producer.produce(identity, { topic: orders, key: id, value: id });
    return (isCommit: boolean) => producer.end(identity, isCommit);
  };
  const endFirst = await begin('first');
  const endSecond = await begin('second');
  if (!restarts) {
    await endFirst(commits);
    await cluster.until(() => fixture.keys.length === 1);
    return 1;
  }
  // The second object has no batch of the first transaction, and another process uploads it.
  await begin('third');
  await endFirst(commits);
  await cluster.until(() => fixture.keys.length === 1);
  await cluster.stop(3);
  await cluster.start([3]);
  await endSecond(true);
  await cluster.until(() => fixture.keys.length === 2);
  return 2;
}

async function markersFrom(fixture: TieredFixture, offset: number): Promise<(string | undefined)[]> {
  await fixture.untilLeads(fixture.leader);
  await fixture.sleep(200);
  const { records } = await fixture.client.at(fixture.leader).fetchPartition(orders, { offset });
  const bytes = new Uint8Array(Buffer.concat([records ?? []].flat() as Uint8Array[]));
  const kinds = [];
  for (let at = 0; at < bytes.length; at += batchBytes(bytes, at)) kinds.push(markerIn(bytes, at)?.kind);
  return kinds;
}

const losses = {
  'an unclean election': (fixture: TieredFixture) => eraseAndElect(fixture, 3),
  'a restore': (fixture: TieredFixture) => {
    loseAll(fixture);
    return restore(fixture);
  },
};

for (const [loss, lose] of Object.entries(losses)) {
  for (const kind of ['commit', 'abort'])
    scenario(`a log gets the lost ${kind} marker of an object back after ${loss}`, async (fixture) => {
      const end = await uploadWithoutMarker(fixture, kind === 'commit', false);
      await lose(fixture);
      await fixture.cluster.until(() => fixture.leader >= 0);
      assert.deepEqual(await markersFrom(fixture, end), [kind]);
      assert.deepEqual(await fixture.read(), kind === 'commit' ? ['first'] : []);
    });

  scenario(
    `a transaction that spans the objects of two leaders gets its marker after ${loss}`,
    async (fixture) => {
      const end = await uploadWithoutMarker(fixture, false, true);
      await lose(fixture);
      await fixture.cluster.until(() => fixture.leader >= 0);
      assert.deepEqual(await markersFrom(fixture, end), ['abort', 'commit']);
      assert.deepEqual(await fixture.read(), ['second']);
    },
  );
}
