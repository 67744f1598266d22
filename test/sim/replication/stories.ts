/** Orders of events that random faults reach only once in many runs. They are played on whole brokers. */
import assert from 'node:assert/strict';
import type { Actors } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';

/** Broker 2 appends a record that does not reach broker 3. Then broker 3 becomes the leader. The link is still cut. */
async function replaceLeader({ cluster, client, admin }: Actors): Promise<void> {
  await cluster.create(orders, [2, 3]);
  // This topic keeps the connection from broker 3 to broker 2 open.
  await cluster.create('other', [2, 3]);
  assert.equal(await client.write(2, 'first'), 0);
  await cluster.world.sleep(50);
  cluster.cut(2, 3);
  assert.equal(await client.write(2, 'lost', { acks: 1 }), 1);
  await admin.move([3, 2]);
}

async function lateResponse(actors: Actors): Promise<void> {
  const { cluster } = actors;
  await replaceLeader(actors);
  cluster.heal();
  await cluster.world.sleep(1_000);
  assert.deepEqual(await cluster.values(3), ['first'], 'a leader copies nothing from the leader before it');
}

async function divergedFollower(actors: Actors): Promise<void> {
  const { cluster, client } = actors;
  await replaceLeader(actors);
  const written = client.write(3, 'second');
  await cluster.until(() => cluster.log(3).writtenOffset === 2);
  cluster.heal();
  await cluster.until(() => cluster.replica(3).highWatermark === 2);
  assert.deepEqual(
    await cluster.values(2),
    ['first', 'second'],
    'a member of the ISR has the committed records',
  );
  assert.equal(await written, 1);
}

export const stories: Readonly<Record<string, (actors: Actors) => Promise<void>>> = {
  'a late response of a replaced leader is ignored': lateResponse,
  'the fetch of a follower with a diverged log commits nothing': divergedFollower,
};
