/** The schema registry gets the login of the person who has signed in, and no other registry gets it. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import type { RegistrySubjects, RegistrySummary } from '../../../console/api/registry.ts';
import { basic, type ConsoleProcess, startConsole } from '../../support/console/console.ts';
import {
  avroRecord,
  idField,
  noteField,
  register,
  subjectPath,
  withRegistry,
} from '../../support/console/schemas.ts';
import { startSecuredBroker } from '../../support/console/secured.ts';
import { TestRegistry } from '../../support/schema-registry.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';

const secured = await startSecuredBroker(withRegistry);
const running = await startConsole(secured.broker, { args: secured.args });
after(() => running.stop().finally(() => secured.remove()));

const admin = basic('admin', 'admin-secret');
const ann = basic('ann', 'ann-secret');
const sharedLogin = { CAUDAL_SCHEMA_REGISTRY_USER_INFO: 'admin:admin-secret' };
const allow = 'acl allow ann --topic shop --operation Read,Write';
await succeeds(caudalFor(secured.broker.bootstrap), [...allow.split(' '), ...secured.args]);
await running.json('/topics', { method: 'POST', headers: admin, body: { name: 'shop' } });
await register(running, 'shop-value', avroRecord('Shop', idField), admin);
const hidden = await register(
  running,
  'pay-value',
  avroRecord('Pay', { name: 'hiddenField', type: 'long' }),
  admin,
);

async function namesFor(api: ConsoleProcess, headers: Record<string, string>): Promise<string[]> {
  return (await api.json<RegistrySubjects>('/registry/subjects', { headers })).subjects.map(
    ({ name }) => name,
  );
}

test('a password and a token each show the subjects of their own user', async () => {
  const tokenOf = async (sub: string) => ({
    authorization: `Bearer ${await secured.provider.token({ sub })}`,
  });
  for (const headers of [admin, await tokenOf('admin')])
    assert.deepEqual(await namesFor(running, headers), ['pay-value', 'shop-value']);
  for (const headers of [ann, await tokenOf('ann')])
    assert.deepEqual(await namesFor(running, headers), ['shop-value']);
});

test('no route gives a user a schema that an administrator has read before', async () => {
  const body = { valueSchema: { subject: 'pay-value' }, records: [{ value: { text: '{"hiddenField":1}' } }] };
  await running.json('/topics/shop/records', { method: 'POST', headers: admin, body });
  for (const path of [
    '/topics/shop/records',
    '/topics/shop/records/export',
    '/subjects/pay-value',
    `/registry/schemas/${hidden.id}/subjects`,
    subjectPath('pay-value', '/versions/1'),
    subjectPath('pay-value', '/difference?from=1&to=1'),
  ]) {
    assert.match(await (await running.fetch(path, { headers: admin })).text(), /hiddenField/, path);
    assert.doesNotMatch(await (await running.fetch(path, { headers: ann })).text(), /hiddenField/, path);
  }
});

test('a user may register with Write, and the registry refuses the other changes', async () => {
  assert.equal(
    (await register(running, 'shop-value', avroRecord('Shop', idField, noteField), ann)).version,
    2,
  );
  for (const [path, change] of [
    [subjectPath('other', '/versions'), { method: 'POST', body: avroRecord('Other') }],
    [subjectPath('shop-value', '/level'), { method: 'PUT', body: { level: 'NONE' } }],
    ['/registry/level', { method: 'PUT', body: { level: 'NONE' } }],
    [subjectPath('shop-value', '/versions/1'), { method: 'DELETE' }],
    [subjectPath('shop-value'), { method: 'DELETE' }],
  ] as const)
    assert.equal((await running.fetch(path, { ...change, headers: ann })).status, 403, path);
  await running.until(() => running.err.some((line) => /"ann".*"registerSchema".*shop-value/.test(line)));
});

test('the brokers’ registry gets the login of the person, also if the console names it with a stronger one', async (context) => {
  const { url } = await running.json<RegistrySummary>('/registry', { headers: ann });
  const named = await startConsole(secured.broker, {
    args: [...secured.args, '--schema-registry', url!],
    env: sharedLogin,
  });
  context.after(() => named.stop());
  assert.deepEqual(await namesFor(named, ann), ['shop-value']);
});

test('another registry never gets a Kafka login, and its shared login changes nothing', async (context) => {
  const foreign = await TestRegistry.start();
  foreign.register('foreign', { schema: '"long"' });
  const named = await startConsole(secured.broker, {
    args: [...secured.args, '--schema-registry', foreign.url, '--allow-schema-changes'],
    env: sharedLogin,
  });
  context.after(() => named.stop().finally(() => foreign.stop()));
  assert.deepEqual(await namesFor(named, ann), ['foreign']);
  assert.equal(foreign.headers.authorization, admin['authorization']);
  assert.match(
    (await named.json<RegistrySummary>('/registry', { headers: ann })).readOnlyReason!,
    /your login/,
  );
  foreign.requests.length = 0;
  const change = { method: 'POST', headers: ann, body: avroRecord('Shop') };
  assert.equal((await named.fetch(subjectPath('shop-value', '/versions'), change)).status, 403);
  assert.deepEqual(foreign.requests, []);
});
