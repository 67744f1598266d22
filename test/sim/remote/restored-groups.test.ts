/** A restore point can have the offset of a group without the records that the group has read. New records then get their offsets. */
import assert from 'node:assert/strict';
import { orders } from '../scenario/scripted-cluster.ts';
import { commit, committed, loseAll, restore, takePoint } from './restore-fixture.ts';
import { scenario } from './tiered-fixture.ts';

for (const [title, offset, expected] of [
  ['before the restored end keeps its offset', 1, 1],
  ['beyond the restored end continues there, although the log has grown past its offset', 4, 2],
] as const)
  scenario(`after a restore, a group ${title}`, async (fixture) => {
    await fixture.cluster.create(orders, [1, 2]);
    await fixture.write(2);
    await commit(fixture, offset);
    await takePoint(fixture);
    loseAll(fixture);
    await restore(fixture);
    await fixture.write(4);
    assert.equal(await committed(fixture), expected);
  });
