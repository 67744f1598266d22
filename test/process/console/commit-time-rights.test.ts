/** The coordinator tells the times of commits only for the topics that the caller may describe. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';

import { startSecuredBroker } from '../../support/console/secured.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';

test('a user who may describe a group does not learn of its commits in other topics', async (context) => {
  const secured = await startSecuredBroker();
  context.after(() => secured.remove());
  const run = (line: string, login = secured.args): Promise<string> =>
    succeeds(caudalFor(secured.broker.bootstrap), [...line.split(' '), ...login]);
  await run('topic create open secret --partitions 1');
  await run('group reset readers -t open -t secret --to earliest --execute');
  await run('acl allow ann --group readers --topic open --operation Describe');
  const adminFile = secured.args[1]!;
  await writeFile(`${adminFile}.ann`, (await readFile(adminFile, 'utf8')).replaceAll('admin', 'ann'));
  const topicsFor = async (login: readonly string[]): Promise<string[]> => {
    const [group] = JSON.parse(await run('group describe readers -o json', login)) as {
      commitTimes: { topic: string }[];
    }[];
    return group!.commitTimes.map(({ topic }) => topic).sort();
  };
  assert.deepEqual(await topicsFor(secured.args), ['open', 'secret']);
  assert.deepEqual(await topicsFor(['--command-config', `${adminFile}.ann`]), ['open']);
});
