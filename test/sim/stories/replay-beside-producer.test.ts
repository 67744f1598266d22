/** Only the responses of a replay are long work, and only while producers write. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { play } from '../scenario/scenario.ts';
import { orders } from '../scenario/scripted-cluster.ts';
import { SimStream } from '../world/sim-stream.ts';

test('old records give way to active producers, and new records and replication do not', (context) =>
  play(1, async ({ cluster, client }) => {
    assert.equal(await client.createTopic(1, orders, 3), 'NONE');
    await cluster.world.sleep(1_000);
    const { leader } = cluster.partition();
    const writes = context.mock.method(SimStream.prototype, 'write');
    const longWrites = (): number =>
      writes.mock.calls.filter((call) => call.arguments.at(2) !== undefined).length;

    assert.equal(await client.write(leader, 'a'), 0);
    assert.deepEqual([await client.read(leader), longWrites()], [['a'], 0]);
    cluster.log(leader).tail.clear();
    assert.deepEqual([await client.read(leader), longWrites()], [['a'], 1]);
    await cluster.world.sleep(1_000);
    assert.deepEqual([await client.read(leader), longWrites()], [['a'], 1]);
  }));
