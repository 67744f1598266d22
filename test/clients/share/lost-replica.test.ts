/** The only replica of a queue is lost. After `caudal topic elect-leader`, Java's share consumer gets all new records. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { brief } from './java-client.contract.ts';
import { fixtureOf, threeBrokers } from './fixture.ts';

describe('a share group on a replica that is lost', { skip: await skipWithout('java') }, () => {
  const fixture = fixtureOf(threeBrokers);

  test('the command names the group, which then gets the records at the offsets that it had finished', async () => {
    const { cluster, java } = fixture();
    const queue = await java.createQueue('jobs', [[3]]);
    await queue.produce({ count: 3 });
    const before = await queue.consumer();
    assert.equal(brief(await before.next()), '0#1 1#1 2#1');
    assert.deepEqual(await before.commit('accept', 'accept', 'accept'), []);
    await before.close();

    await cluster.broker(3).kill();
    await cluster.erase(3);
    await cluster.broker(3).start();
    const caudal = caudalFor(cluster.broker(3).bootstrap);
    const plan = await eventually(
      () => caudal(['topic', 'elect-leader', 'jobs']),
      ({ code }) => code === 0,
    );
    assert.match(plan.stdout, /Share group jobs is at offset 3\. It would continue at offset 0\./);
    const elected = await caudal(['topic', 'elect-leader', 'jobs', '--accept-loss']);
    assert.equal(elected.code, 0, elected.stderr);

    await succeeds(caudal, ['produce', 'jobs'], { input: '10\n11\n12\n13\n' });
    const after = await queue.consumer();
    assert.equal(brief(await after.next()), '10#1 11#1 12#1 13#1');
    await after.close();
  });
});
