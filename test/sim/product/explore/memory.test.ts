/** The explorer runs thousands of seeds in one process, so no module may keep anything of a run. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { queryObjects } from 'node:v8';
import { SimWorld } from '../../world/sim-world.ts';
import { Account } from '../account/account.ts';
import { choices } from '../choices.ts';
import { SentValues } from '../clients/sent-values.ts';
import { ProductCluster } from '../product-cluster.ts';
import { setupOf } from '../setup.ts';

/** Each broker refers to its world. Other tests of this process have worlds too. */
class CountedWorld extends SimWorld {}

async function runCluster(): Promise<number> {
  const world = new CountedWorld(1);
  const parts = {
    world,
    note: () => undefined,
    count: () => undefined,
    sent: new SentValues(),
    account: new Account(),
  };
  const cluster = new ProductCluster(parts, setupOf(world.prng, choices, ['tiered', 'group', 'queue']));
  return world.run(async () => {
    await cluster.begin();
    return queryObjects(CountedWorld, { format: 'count' });
  });
}

test('nothing keeps the world of a run that has ended', async () => {
  assert.equal(await runCluster(), 1);
  await setImmediate();
  assert.equal(queryObjects(CountedWorld, { format: 'count' }), 0);
});
