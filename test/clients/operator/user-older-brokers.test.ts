// Users on the brokers of older releases, because the operator is upgraded first. These brokers do not know the owner of a user: one release
// refuses the setting, and the next one stores it and hides its value.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTopics } from '../../../client/admin/admin.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { buildOf, releases, today } from '../../process/releases/releases.ts';
import { startUserBroker } from './user-broker.ts';
import { UserFixture } from './user-fixture.ts';

const access = [{ topic: 'orders', operations: ['Read'] }];
const folder = { ada: {}, bob: { type: 'tls' } };

async function applyFolder(fixture: UserFixture, step: string): Promise<void> {
  for (const [name, authentication] of Object.entries(folder))
    await fixture.apply(name, { access, authentication });
  await fixture.driver.elapse(60_000);
  for (const name of Object.keys(folder)) {
    const outcome = [fixture.ready(name), await fixture.seenWith(fixture.secret(name))];
    assert.deepEqual(outcome, ['True Reconciled', 'orders'], `${name} ${step}`);
  }
}

for (const release of releases().filter(({ name }) => ['9c7b6265', 'e26475b8'].includes(name))) {
  const title = `Users work on a broker of ${release.name}, get their owners after its upgrade, and are revoked after a rollback`;
  test(title, { skip: await skipWithoutCommit(release) }, async (context) => {
    const { program } = await buildOf(release.commit);
    const broker = await startUserBroker({ hasAuthorizer: true, program });
    context.after(() => broker.remove());
    await createTopics(broker.admin, [
      { name: 'orders', partitions: 1, replicationFactor: 1, configs: new Map() },
    ]);
    const first = new UserFixture(context, broker);
    await applyFolder(first, 'before the upgrade');

    await broker.restartAs(today.program);
    await applyFolder(first, 'after the upgrade');
    first.driver.stop();
    const second = new UserFixture(context, broker);
    await applyFolder(second, 'after the loss of its resource');

    await broker.restartAs(program);
    await applyFolder(second, 'after the rollback');
    for (const name of Object.keys(folder)) {
      const secret = second.secret(name);
      await second.delete(name);
      assert.deepEqual([second.user(name), await second.seenWith(secret)], [undefined, 'refused'], name);
    }
  });
}
