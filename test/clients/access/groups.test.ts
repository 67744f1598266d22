/** Rights by group with signed tokens: Kafka's tools, Java clients, librdkafka, the `caudal` command, the registry, the audit log and the console. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';

import { createAcls } from '../../../client/admin/acls.ts';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import type { LogFields } from '../../../common/port/logger.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { flagsOf, rule, withAuthorizer } from '../../support/access-rules.ts';
import { caudalCommand, startCaudal } from '../../support/caudal.ts';
import { startConsole } from '../../support/console/console.ts';
import { createTopic } from '../../support/console/groups.ts';
import { mustRun, removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { assertAccessible, newPage, startBrowser } from '../../support/programs/browser.ts';
import { OfficialTools, type ToolName, type ToolOutput } from '../../support/programs/official-tools.ts';
import { pythonInterpreter } from '../../support/programs/python.ts';
import { IdentityProvider, saslClient } from '../../support/sasl.ts';
import { skipWithout } from '../../support/toolchain.ts';

// A wait between two tests could let the hook `after` run too early.
const withoutJava = await skipWithout('java');
const withoutPython = await skipWithout('python');
const folder = await temporaryFolder('groups');
const provider = await IdentityProvider.create();
const broker = await startCaudal({
  registry: true,
  settings: {
    ...withAuthorizer,
    ...(await provider.brokerSettings(folder)),
    'super.users': 'Group:platform',
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'caudal.oauthbearer.groups.claim': 'realm_access.roles',
    'offsets.topic.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
  },
});

const markup = '<img src=x onerror=alert(1)>';
const oddGroups = [markup, '\u202Ereversed', 'long'.repeat(60)];
const otherGroups = Array.from({ length: 300 }, (_, index) => `team-${index}`);
const roles = {
  root: ['platform', ...oddGroups, ...otherGroups],
  ada: ['/shop/dev'],
  gus: ['/shop/dev', 'guests'],
  odd: [{ name: 'guests' }],
};
type Person = keyof typeof roles;

const tokenOf = (sub: Person): Promise<string> =>
  provider.token({ sub, scope: 'kafka', realm_access: { roles: roles[sub] } });
const tokenUrlOf = (name: string): string => pathToFileURL(join(folder, `${name}.token`)).href;
const loginOf = (name: Person): Record<string, string> => ({
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'OAUTHBEARER',
  'sasl.jaas.config': jaasLine('OAUTHBEARER', {}),
  'sasl.login.callback.handler.class':
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
  'sasl.oauthbearer.token.endpoint.url': tokenUrlOf(name),
});
for (const name of Object.keys(roles) as Person[]) {
  await writeFile(new URL(tokenUrlOf(name)), await tokenOf(name));
  await writeFile(join(folder, name), flagsOf(loginOf(name)).join('\n'));
}
const admin = await saslClient(broker.bootstrap, loginOf('root'));
after(async () => {
  admin.close();
  await Promise.all([broker.remove(), removeFolder(folder)]);
});
for (const topic of ['orders', 'prices']) await createTopic(admin, topic);
await createAcls(admin, [
  rule('Topic', { resourceName: 'prices', principal: 'Group:/shop/dev' }),
  rule('Topic', { principal: 'Group:guests', operation: 'Write', permission: 'deny' }),
]);

const connection = (name: Person): string[] => [
  '--bootstrap-server',
  broker.bootstrap,
  '--command-config',
  join(folder, name),
];

/** Resolves when the audit log has a line with these fields. */
async function untilAudited(fields: LogFields): Promise<void> {
  const lines = async (): Promise<LogFields[]> =>
    (await readFile(broker.logFile, 'utf8'))
      .split('\n')
      .slice(0, -1)
      .filter((line) => line.includes('"audit"'))
      .map((line) => JSON.parse(line) as LogFields);
  const matches = (line: LogFields): boolean =>
    Object.entries(fields).every(([name, value]) => JSON.stringify(line[name]) === JSON.stringify(value));
  await eventually(lines, (all) => all.some(matches));
}

test('kafka-acls gives rights to a group, and Java clients get them from their tokens', {
  skip: withoutJava,
}, async (context) => {
  const allowedUrls = Object.keys(roles).map(tokenUrlOf).join();
  const tools = await OfficialTools.start([
    `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${allowedUrls}`,
  ]);
  context.after(() => tools.close());
  const tool = (name: ToolName, person: Person, args: string, stdin = ''): Promise<ToolOutput> =>
    tools.run(name, [...connection(person), ...args.split(' ')], stdin);
  const added = await tool(
    'acls',
    'root',
    '--add --allow-principal Group:/shop/dev --producer --consumer --topic orders --group shop',
  );
  assert.equal(added.exit, 0, added.stderr);
  assert.match(
    (await tool('acls', 'root', '--list --topic orders')).stdout,
    /principal=Group:\/shop\/dev, host=\*, operation=READ/,
  );

  await tool('console-producer', 'gus', '--topic orders --sync', 'from gus\n');
  await untilAudited({ audit: 'denied', principal: 'User:gus', groups: roles.gus });
  await tool('console-producer', 'ada', '--topic orders --sync', 'from ada\n');
  const read = await tool(
    'console-consumer',
    'gus',
    '--topic orders --group shop --from-beginning --max-messages 1',
  );
  assert.equal(read.stdout, 'from ada\n', read.stderr);
  const refused = await tool('topics', 'odd', '--list');
  assert.match(
    refused.stdout + refused.stderr,
    /the claim "realm_access.roles" is not a name or a list of names/,
  );
});

test('librdkafka has the rights of its groups, with both group protocols', {
  skip: withoutPython,
}, async () => {
  await createAcls(admin, [
    rule('Group', { resourceName: 'prices-', patternType: 'prefixed', principal: 'Group:/shop/dev' }),
  ]);
  const writeAndRead = async (person: Person, protocol: string): Promise<string> => {
    const script = join(import.meta.dirname, 'team_member.py');
    const args = [script, broker.bootstrap, fileURLToPath(tokenUrlOf(person)), protocol];
    return (await mustRun(await pythonInterpreter(), args)).stdout.toString();
  };
  assert.equal(await writeAndRead('ada', 'classic'), 'written\nfrom ada\n');
  assert.equal(await writeAndRead('gus', 'consumer'), 'TOPIC_AUTHORIZATION_FAILED\nfrom ada\n');
});

test('caudal acl adds, lists and deletes the rules of a group, and shows the own groups', async () => {
  const acl = async (person: Person, args: string): Promise<string> =>
    (await run(caudalCommand, ['acl', ...args.split(' '), ...connection(person)])).stdout.toString();
  assert.equal(await acl('gus', 'whoami'), 'User:gus\nGroup:/shop/dev\nGroup:guests\n');
  await acl('root', 'allow Group:guests --cluster --operation Describe,Alter');
  assert.match(await acl('gus', 'list Group:guests --cluster'), /Group:guests +allow +Alter +Cluster/);
  await acl('gus', 'delete Group:guests --cluster --yes');
  await untilAudited({ audit: 'login', principal: 'User:gus', groups: roles.gus, listener: 'PLAINTEXT' });
  await untilAudited({ audit: 'changed', principal: 'User:gus', groups: roles.gus, request: 'DeleteAcls' });
});

test('the registry has the groups of a Bearer token, and the audit log has the person and no token', async () => {
  const post = async (person: Person): Promise<Response> =>
    fetch(`${broker.registryUrl}/subjects/prices-value/versions`, {
      method: 'POST',
      headers: { authorization: `Bearer ${await tokenOf(person)}`, 'content-type': 'application/json' },
      body: JSON.stringify({ schema: '"string"' }),
    });
  // The first write creates `_schemas`. On a slow machine, that can take longer than the registry waits.
  const register = (person: Person): Promise<Response> =>
    eventually(
      () => post(person),
      ({ status }) => status < 500,
    );
  assert.equal((await register('gus')).status, 403);
  assert.equal((await register('ada')).status, 200);
  assert.equal((await register('root')).status, 200);
  const refused = await register('odd');
  assert.equal(refused.status, 401);
  assert.match(await refused.text(), /is not a name or a list of names/);
  for (const audit of ['login', 'changed'])
    await untilAudited({ audit, principal: 'User:ada', groups: roles.ada, listener: 'REGISTRY' });
  assert.doesNotMatch(await readFile(broker.logFile, 'utf8'), /eyJ/);
});

async function openConsole(context: TestContext): Promise<Page> {
  const file = join(folder, 'console.properties');
  await writeFile(file, 'security.protocol=SASL_PLAINTEXT\n');
  const [browser, api] = await Promise.all([
    startBrowser(),
    startConsole(broker, { args: ['--command-config', file] }),
  ]);
  const page = await newPage(browser, context);
  context.after(() => Promise.all([browser.close(), api.stop()]));
  await page.goto(`${api.url}access`);
  const session = { data: { token: await tokenOf('root') } };
  assert.ok((await page.request.post(`${api.url}api/v1/session`, session)).ok());
  await page.reload();
  return page;
}

test('the console shows the own groups, checks a team and a user with groups, and adds a rule for a group', async (context) => {
  const page = await openConsole(context);
  const check = async (explanation: RegExp): Promise<void> => {
    await page.getByRole('button', { name: 'Check' }).click();
    await page.getByRole('status').getByText(explanation).waitFor();
  };
  await page.getByText('User:root').waitFor();
  await page.getByRole('button', { name: 'Show all 304' }).click();
  for (const group of oddGroups) await page.getByRole('definition').getByText(group).waitFor();
  assert.equal(await page.getByRole('main').locator('img').count(), 0);
  await page.reload();
  await page.getByLabel('Name', { exact: true }).fill('prices');
  await eventually(
    () => page.getByLabel('Groups of this user').inputValue(),
    (groups) => groups.includes('platform'),
  );
  await check(/Group:platform is in super.users/);

  await page.getByLabel('User or principal').fill('gus');
  await page.getByLabel('Groups of this user').fill('/shop/dev\nguests');
  await page.getByLabel('Operation').selectOption('Write');
  await check(/A rule denies Write.*This comes from Group:guests/);
  assert.match(
    await page.getByRole('table', { name: 'Deciding rules' }).innerText(),
    /Group:guests\s+Deny\s+Write/,
  );
  await assertAccessible(page, 'access-check-groups');

  await page.getByLabel('Who').selectOption('group');
  await page.locator('datalist option[value="/shop/dev"]').waitFor({ state: 'attached' });
  await page.getByLabel('Group of users', { exact: true }).fill('/shop/dev');
  await check(/This comes from Group:\/shop\/dev. Some members may be denied, by the rules for Group:guests/);
  await page.getByLabel('Group of users', { exact: true }).fill(markup);
  await check(/No rule allows Write for Group:<img/);
  const checked = page.url();

  await page.getByRole('link', { name: 'Rules' }).click();
  await page.getByRole('button', { name: 'Add rules' }).click();
  await page.getByLabel('Who').selectOption('group');
  await page.getByLabel('Group of users', { exact: true }).fill(markup);
  await page.getByLabel('Name', { exact: true }).fill('prices');
  await page.getByLabel('Write', { exact: true }).check();
  await assertAccessible(page, 'access-add-group-rule');
  await page.getByRole('button', { name: 'Add', exact: true }).click();
  const row = page.getByRole('row', { name: `Group:${markup} Allow Write Topic prices` });
  await row.getByRole('button').click();
  await page.getByRole('dialog').getByRole('button', { name: 'Delete rule' }).click();
  await row.waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Undo' }).click();
  await row.waitFor();
  await page.goto(checked);
  await page.getByText(/This comes from Group:<img/).waitFor();
});
