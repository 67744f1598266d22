// Users after Kubernetes has lost their resources or statuses, and after a restore of the brokers. A second UserFixture on the same broker is a
// Kubernetes cluster that has lost everything.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { alterConfigs, describeConfigs } from '../../../client/admin/configs.ts';
import { setScramCredential } from '../../../client/admin/scram-credentials.ts';
import type { AccessRule } from '../../../operator/api/v1alpha1/user.ts';
import { secrets, type User, users } from '../../../operator/runtime/resources.ts';
import { secretWith } from '../../../operator/runtime/secrets.ts';
import { startUserBroker, type UserBroker } from './user-broker.ts';
import { keyFor, UserFixture } from './user-fixture.ts';

let guarded: UserBroker;

before(async () => {
  guarded = await startUserBroker({ hasAuthorizer: true });
  await createTopics(guarded.admin, [
    { name: 'orders', partitions: 1, replicationFactor: 1, configs: new Map() },
  ]);
});

after(() => guarded?.remove());

const reading = (topic: string): Partial<AccessRule> => ({ topic, operations: ['Read'] });
const tenants = { userNamespaces: ['shop', 'rival'].map((namespace) => ({ namespace, userNames: ['*'] })) };

test('Users are ready again after their namespaces are lost, and another tenant does not get their names', async (context) => {
  const access = [reading('orders')];
  const own = { passwordSecretRef: { name: 'own' } };
  const folder = {
    generated: {},
    'shop/generated-2': {},
    'shop/given': own,
    'shop/certified': { type: 'tls' },
  };
  const start = async (): Promise<UserFixture> => {
    const fixture = new UserFixture(context, guarded);
    await fixture.editCluster(tenants);
    for (const name of ['shop/own', 'rival/own'])
      fixture.kubernetes.create(secrets, secretWith(keyFor(name), { password: `of ${name}` }));
    return fixture;
  };
  const first = await start();
  for (const [name, authentication] of Object.entries(folder))
    await first.apply(name, { access, authentication });

  const second = await start();
  for (const [name, authentication] of Object.entries(folder)) {
    const rival = `rival/${keyFor(name).name}`;
    await second.apply(rival, { authentication });
    assert.deepEqual([second.ready(rival), second.secret(rival)], ['False Conflict', {}], rival);
    await second.apply(name, { access, authentication });
    await second.delete(rival);
    assert.equal(second.ready(name), 'True Reconciled', name);
    assert.equal(await second.seenWith(second.secret(name)), 'orders', name);
    // Only a generated password is lost with its Secret. A certificate stays valid as long as its authority does.
    const former = name.includes('generated') ? 'refused' : 'orders';
    assert.equal(await second.seenWith(first.secret(name)), former, name);
    await second.delete(name);
    assert.equal(await second.seenWith(first.secret(name)), 'refused', name);
    await second.apply(rival, { authentication });
    assert.equal(second.ready(rival), 'True Reconciled', `the name of ${name} is free again`);
  }
});

test('a User that adopts the user of a tenant does not give its rights to the credential of that tenant', async (context) => {
  // The Secret of this password is missing, so the new password does not replace the old one.
  const adopters = { ned: { passwordSecretRef: { name: 'missing' } }, max: { type: 'tls' } };
  const first = new UserFixture(context, guarded);
  await first.editCluster(tenants);
  await first.apply('shop/max', { authentication: { type: 'tls' } });
  await first.apply('shop/ned');

  const second = new UserFixture(context, guarded);
  const seen = [];
  for (const [name, authentication] of Object.entries(adopters)) {
    await second.apply(name, { access: [reading('orders')], authentication });
    assert.equal(second.ready(name), 'False WaitingForOwner', 'the tenant may still be applied');
    second.laterMs += 30_000;
    await second.driver.elapse(30_000);
    seen.push(await second.seenWith(first.secret(`shop/${name}`)));
  }
  assert.notEqual(second.user('max')?.metadata.uid, first.user('shop/max')?.metadata.uid);
  assert.deepEqual(seen, ['refused', 'refused']);
  assert.equal(await second.seenWith(second.secret('max')), 'orders');
});

test('a User without its status is revoked when it is deleted, or when its namespace is no longer allowed', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.editCluster(tenants);
  const formerSecrets = [];
  for (const name of ['jon', 'shop/kim']) {
    await fixture.apply(name);
    formerSecrets.push(fixture.secret(name));
  }
  for (const name of ['jon', 'shop/kim'])
    fixture.kubernetes.edit<User>(users, keyFor(name), (user) => ({ ...user, status: {} }));
  fixture.kubernetes.remove(users, keyFor('jon'));
  await fixture.editCluster({ userNamespaces: [] });
  for (const secret of formerSecrets)
    assert.equal(await fixture.seenWith(secret), 'refused', String(secret['username']));
});

test('brokers that are restored with an older password get the password of the Secret again', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.apply('lea', { access: [reading('orders')] });
  const old = fixture.secret('lea');
  const stored = (await describeConfigs(guarded.admin, 'broker', [''])).get('') ?? [];
  fixture.kubernetes.remove(secrets, keyFor('lea'));
  await fixture.driver.elapse(60_000);

  const set = new Map(
    stored.filter(({ name }) => name.endsWith('.lea')).map(({ name, value }) => [name, value ?? '']),
  );
  await alterConfigs(guarded.admin, { type: 'broker', name: '' }, { set, remove: [] });
  const password = old['password']!;
  await setScramCredential(guarded.admin, nodeCryptography, {
    user: 'lea',
    mechanism: 'SCRAM-SHA-512',
    password,
  });
  await fixture.driver.elapse(60_000);
  assert.deepEqual(
    [await fixture.seenWith(old), await fixture.seenWith(fixture.secret('lea'))],
    ['refused', 'orders'],
  );
});
