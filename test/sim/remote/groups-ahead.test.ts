/** After a loss that no command has announced, the log of the broker names the consumer groups that would skip new records. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { commit, loseAll, restore, takePoint } from './restore-stage.ts';
import { scenario, type TieredStage } from './tiered-stage.ts';

async function warningsOf(stage: TieredStage): Promise<number> {
  await stage.sleep(10_000);
  return stage.cluster.warnings.filter((line) => line.includes('a group is beyond the end of a log')).length;
}

for (const [offset, warnings] of [
  [2, 0],
  [4, 1],
] as const) {
  const result =
    warnings === 0 ? 'at the end of the log causes no warning' : 'beyond the end of the log is named';

  scenario(`after an automatic unclean election, a group ${result}`, async (stage) => {
    const { cluster } = stage;
    await cluster.create(orders, [1, 2], {
      'min.insync.replicas': '1',
      'unclean.leader.election.enable': 'true',
    });
    await stage.write(2);
    await commit(stage, offset);
    await cluster.untilWhole();
    cluster.kill(2);
    await cluster.until(() => cluster.partition().isr.length === 1);
    await stage.write(2);
    cluster.erase(1);
    await cluster.start([1, 2]);
    assert.equal(await warningsOf(stage), warnings);
  });

  scenario(`after a restore, a group ${result}`, async (stage) => {
    await stage.cluster.create(orders, [1, 2]);
    await stage.write(2);
    await commit(stage, offset);
    await takePoint(stage);
    loseAll(stage);
    await restore(stage);
    assert.equal(await warningsOf(stage), warnings);
  });
}
