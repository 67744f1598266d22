/** After a loss that no command has announced, the log of the broker names the consumer groups that would skip new records. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { commit, loseAll, restore, takePoint } from './restore-fixture.ts';
import { scenario, type TieredFixture } from './tiered-fixture.ts';

async function warningsOf(fixture: TieredFixture): Promise<number> {
  await fixture.sleep(10_000);
  return fixture.cluster.warnings.filter((line) => line.includes('a group is beyond the end of a log'))
    .length;
}

for (const [offset, warnings] of [
  [2, 0],
  [4, 1],
] as const) {
  const result =
    warnings === 0 ? 'at the end of the log causes no warning' : 'beyond the end of the log is named';

  scenario(`after an automatic unclean election, a group ${result}`, async (fixture) => {
    const { cluster } = fixture;
    await cluster.create(orders, [1, 2], {
      'min.insync.replicas': '1',
      'unclean.leader.election.enable': 'true',
    });
    await fixture.write(2);
    await commit(fixture, offset);
    await cluster.untilWhole();
    cluster.kill(2);
    await cluster.until(() => cluster.partition().isr.length === 1);
    await fixture.write(2);
    cluster.erase(1);
    await cluster.start([1, 2]);
    assert.equal(await warningsOf(fixture), warnings);
  });

  scenario(`after a restore, a group ${result}`, async (fixture) => {
    await fixture.cluster.create(orders, [1, 2]);
    await fixture.write(2);
    await commit(fixture, offset);
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    assert.equal(await warningsOf(fixture), warnings);
  });
}
