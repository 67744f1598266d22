/**
 * Single sign-on with Keycloak, set up as docs/operate/single-sign-on.md says: the console in Chromium, the rights of a group, `caudal login`,
 * and its token in Kafka's own tool. CI does not run it, because Keycloak is a download of 170 MB and starts slowly.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';

import { startConsole } from '../../support/console/console.ts';
import { startSecuredBroker } from '../../support/console/secured.ts';
import { type CommandResult, CommandUser } from '../../support/oidc/command-user.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { newPage, startBrowser } from '../../support/programs/browser.ts';
import { kafkaClassPath, smallJvm } from '../../support/programs/java.ts';
import { startKeycloak } from '../../support/programs/keycloak.ts';
import { reservePort } from '../../support/reserved-port.ts';

const folder = await temporaryFolder('keycloak');
const keycloak = await startKeycloak();
const issuer = `${keycloak.url}/realms/staff`;
const consolePort = await reservePort();
// The host differs from that of Keycloak, so the browser treats them as two sites.
const consoleUrl = `http://localhost:${consolePort}/`;

const mapper = (type: string, config: Readonly<Record<string, string>>): object => ({
  name: type,
  protocol: 'openid-connect',
  protocolMapper: `oidc-${type}-mapper`,
  config: { 'access.token.claim': 'true', ...config },
});

const client = {
  publicClient: true,
  redirectUris: [`${consoleUrl}api/v1/session/oidc/callback`],
  attributes: {
    'oauth2.device.authorization.grant.enabled': 'true',
    'pkce.code.challenge.method': 'S256',
    'post.logout.redirect.uris': consoleUrl,
  },
};

const person = (username: string, groups: readonly string[]): object => ({
  username,
  groups,
  enabled: true,
  firstName: username,
  lastName: 'Example',
  email: `${username}@example.com`,
  realmRoles: ['default-roles-staff'],
  credentials: [{ type: 'password', value: `${username}-secret` }],
});

await keycloak.administer('POST', '', {
  realm: 'staff',
  enabled: true,
  revokeRefreshToken: true,
  accessTokenLifespan: 600,
  oauth2DevicePollingInterval: 1,
  groups: [{ name: 'payments' }],
  users: [person('ann', ['/payments']), person('bob', [])],
  clients: [
    {
      ...client,
      clientId: 'caudal',
      protocolMappers: [
        mapper('audience', { 'included.custom.audience': 'caudal' }),
        mapper('group-membership', { 'claim.name': 'groups', 'full.path': 'false' }),
      ],
    },
    { ...client, clientId: 'without-audience' },
  ],
});

const keysUrl = `${issuer}/protocol/openid-connect/certs`;
const secured = await startSecuredBroker({
  'org.apache.kafka.sasl.oauthbearer.allowed.urls': keysUrl,
  'sasl.oauthbearer.jwks.endpoint.url': keysUrl,
  'sasl.oauthbearer.expected.issuer': issuer,
  'sasl.oauthbearer.expected.audience': 'caudal',
  'caudal.oauthbearer.groups.claim': 'groups',
});
const at = `-b ${secured.broker.bootstrap}`;
const oidcFlags = [
  '--oidc-issuer',
  issuer,
  '--oidc-client-id',
  'caudal',
  '--oidc-scope',
  'openid profile email',
];
const [running, browser] = await Promise.all([
  startConsole(secured.broker, {
    args: [...secured.args, ...oidcFlags, '--listen', `127.0.0.1:${consolePort}`],
  }),
  startBrowser(),
]);
after(async () => {
  await browser.close();
  await Promise.all([running.stop(), keycloak.stop(), secured.remove(), removeFolder(folder)]);
});

const user = new CommandUser(folder);

async function succeeds(line: string, input?: string): Promise<string> {
  const { code, out, err } = await user.run(`${line} ${at}`, input);
  assert.equal(code, 0, err);
  return out;
}

for (const line of [
  'topic create payments salaries',
  'acl allow Group:payments --topic payments --operation read --operation write',
])
  await succeeds(`${line} ${secured.args.join(' ')}`);

async function enterPassword(page: Page, name: string): Promise<void> {
  await page.locator('#username').fill(name);
  await page.locator('#password').fill(`${name}-secret`);
  await page.locator('#kc-login').click();
}

const logIn = (context: TestContext, clientId: string, answer: 'Yes' | 'No'): Promise<CommandResult> =>
  user.logIn(`${at} --issuer ${issuer} --client-id ${clientId}`, async (url) => {
    const page = await newPage(browser, context);
    await page.goto(url);
    await enterPassword(page, 'ann');
    await page.getByRole('button', { name: answer, exact: true }).click();
  });

async function signIn(context: TestContext, name: string): Promise<Page> {
  const page = await newPage(browser, context);
  await page.goto(`${consoleUrl}topics`);
  await page.getByRole('button', { name: /^Sign in with/ }).click();
  await enterPassword(page, name);
  await page.getByRole('banner').getByText(`${name} Example`).waitFor();
  return page;
}

const statusOf = (page: Page, path: string): Promise<number> =>
  page.evaluate(`fetch('api/v1/${path}').then(({ status }) => status)`);

test('the console shows a member the topic of their group, and signs them out at Keycloak too', async (context) => {
  const page = await signIn(context, 'ann');
  await page.getByRole('link', { name: 'payments', exact: true }).waitFor();
  assert.deepEqual(
    [await statusOf(page, 'topics/payments'), await statusOf(page, 'topics/salaries')],
    [200, 403],
  );
  await page.getByRole('button', { name: 'Sign out' }).click();
  await page.locator('#kc-logout').click();
  await page.getByRole('button', { name: /^Sign in with/ }).click();
  await page.locator('#password').waitFor();
});

test('the console refuses that topic to a person outside the group', async (context) => {
  assert.equal(await statusOf(await signIn(context, 'bob'), 'topics/payments'), 403);
});

test("`caudal login` gives the rights of the group to the command and to Kafka's tool, until the logout", async (context) => {
  const login = await logIn(context, 'caudal', 'Yes');
  assert.match(login.out, /as ann\.\nAccess rules know you as User:[\w-]+, Group:payments\.$/, login.err);
  await succeeds('produce payments', 'paid\n');
  await user.expireTokens();
  const lines = ['topic list -o name', 'consume payments --from start --max 1'];
  assert.deepEqual(await Promise.all(lines.map((line) => succeeds(line))), ['payments', 'paid']);

  const tokenFile = join(folder, 'kafka.jwt');
  const tokenUrl = pathToFileURL(tokenFile).href;
  await succeeds(`token --file ${tokenFile}`);
  const classes = 'org.apache.kafka.common.security.oauthbearer';
  const properties = [
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=OAUTHBEARER',
    `sasl.jaas.config=${classes}.OAuthBearerLoginModule required;`,
    `sasl.login.callback.handler.class=${classes}.OAuthBearerLoginCallbackHandler`,
    `sasl.oauthbearer.token.endpoint.url=${tokenUrl}`,
  ];
  const file = join(folder, 'client.properties');
  await writeFile(file, properties.join('\n'));
  const java = [
    ...smallJvm(),
    `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${tokenUrl}`,
    '-cp',
    await kafkaClassPath(),
  ];
  const tool = [
    'org.apache.kafka.tools.TopicCommand',
    '--bootstrap-server',
    secured.broker.bootstrap,
    '--list',
  ];
  const listed = await mustRun('java', [...java, ...tool, '--command-config', file], {
    timeoutMs: patienceMs,
  });
  assert.equal(listed.stdout.toString(), 'payments\n');

  // A copy of the login stands for a backup. Its refresh token must be useless after the logout.
  const [copy] = await user.logins();
  assert.equal((await user.run(`logout ${at}`)).err, '');
  await writeFile(join(user.loginsFolder, `${copy!.id}.json`), JSON.stringify(copy));
  await user.expireTokens();
  assert.match((await user.run(`topic list ${at}`)).err, /the login of ann has expired/);
});

test('`caudal login` explains a denial, and a client without the mapper for the audience', async (context) => {
  assert.match((await logIn(context, 'caudal', 'No')).err, /the login was denied/);
  assert.match(
    (await logIn(context, 'without-audience', 'Yes')).err,
    /refused the token.*audience "account"/,
  );
});
