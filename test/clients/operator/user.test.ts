// The User controller with real brokers, one with an authorizer and one without, and with Kubernetes in memory. Clients get nothing but
// the Secret.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { certificateIdsConfig } from '../../../common/base/certificate-id.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { aclText } from '../../../common/protocol/acl.ts';
import { createAcls, describeAcls } from '../../../client/admin/acls.ts';
import { createTopics } from '../../../client/admin/admin.ts';
import { alterConfigs } from '../../../client/admin/configs.ts';
import { alterQuotas, describeQuotas } from '../../../client/admin/quotas.ts';
import { deleteScramCredential, setScramCredential } from '../../../client/admin/scram-credentials.ts';
import type { AccessRule } from '../../../operator/api/v1alpha1/user.ts';
import { certificateFor } from '../../../operator/broker-cluster/security/cert-manager.ts';
import { KafkaUserAdmin } from '../../../operator/kafka/user-admin.ts';
import { dayMs } from '../../../operator/runtime/authority.ts';
import { conditionOf } from '../../../operator/runtime/conditions.ts';
import { KubeError } from '../../../operator/runtime/kubernetes.ts';
import {
  type BrokerCluster,
  brokerClusters,
  secrets,
  type User,
  users,
} from '../../../operator/runtime/resources.ts';
import { secretWith } from '../../../operator/runtime/secrets.ts';
import { rule } from '../../support/access-rules.ts';
import { OfficialTools } from '../../support/programs/official-tools.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { clusterKey, startUserBroker, type UserBroker } from './user-broker.ts';
import { keyFor, UserFixture } from './user-fixture.ts';

const skipJava = await skipWithout('java');
let guarded: UserBroker;
let open: UserBroker;

before(async () => {
  guarded = await startUserBroker({ hasAuthorizer: true });
  open = await startUserBroker({ hasAuthorizer: false });
  const topics = ['orders', 'shop-carts', 'salaries'];
  await createTopics(
    guarded.admin,
    topics.map((name) => ({ name, partitions: 1, replicationFactor: 1, configs: new Map() })),
  );
});

after(() => Promise.all([guarded?.remove(), open?.remove()]));

const rulesOf = async (principal: string): Promise<string[]> =>
  (await describeAcls(guarded.admin, { principal }))
    .map((acl) => aclText(acl).replace(`${principal} `, ''))
    .sort();
const quotasOf = async (user: string): Promise<object> =>
  Object.fromEntries(await describeQuotas(guarded.admin, { user }));
const reading = (topic: string): Partial<AccessRule> => ({ topic, operations: ['Read'] });

test('a User gets its rules, its quotas and a Secret, and follows changes of its spec', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.apply('ada', {
    listener: 'scram',
    secretName: 'ada-kafka',
    access: [
      reading('orders'),
      { topic: 'shop-*', operations: ['Write'] },
      { group: '*', operations: ['Read'], effect: 'Deny', host: '10.0.0.0/8' },
      { transactionalId: 'ada', operations: ['All'] },
      { cluster: true, operations: ['Describe'] },
    ],
    quotas: {
      producerByteRate: 1e6,
      consumerByteRate: 2e6,
      requestPercentage: 50,
      controllerMutationRate: 3,
    },
  });
  assert.equal(fixture.ready('ada'), 'True Reconciled');
  assert.deepEqual(await rulesOf('User:ada'), [
    'allow from * to All TransactionalId literal ada',
    'allow from * to Describe Cluster literal kafka-cluster',
    'allow from * to Read Topic literal orders',
    'allow from * to Write Topic prefixed shop-',
    'deny from 10.0.0.0/8 to Read Group literal *',
  ]);
  assert.deepEqual(await quotasOf('ada'), {
    producer_byte_rate: 1e6,
    consumer_byte_rate: 2e6,
    request_percentage: 50,
    controller_mutation_rate: 3,
  });
  const secret = fixture.secret('ada-kafka');
  assert.equal(
    Object.keys(secret).sort().join(' '),
    'bootstrap.servers ca.crt client.properties password sasl.jaas.config sasl.mechanism security.protocol username',
  );
  assert.equal(await fixture.seenWith(secret), 'orders,shop-carts');

  await fixture.apply('ada', { secretName: 'ada-kafka', access: [reading('salaries')] });
  assert.equal(await fixture.seenWith(secret), 'salaries');
  assert.deepEqual(await quotasOf('ada'), {});
  assert.ok(!JSON.stringify([fixture.user('ada'), fixture.events.recorded]).includes(secret['password']!));
  await fixture.delete('ada');
  assert.deepEqual(
    [fixture.user('ada'), await rulesOf('User:ada'), fixture.secret('ada-kafka')],
    [undefined, [], {}],
  );
});

test('a password stays the same, and changes in the brokers are undone without a write to Kubernetes', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.apply('bob', { access: [reading('orders')] });
  const secret = fixture.secret('bob');
  const writes = fixture.kubernetes.writes.length;
  const [rule] = await describeAcls(guarded.admin, { principal: 'User:bob' });
  await createAcls(guarded.admin, [{ ...rule!, resourceName: 'salaries' }]);
  await deleteScramCredential(guarded.admin, { user: 'bob', mechanism: 'SCRAM-SHA-512' });
  fixture.laterMs = 900 * dayMs;
  await fixture.driver.elapse(180_000);
  assert.equal(await fixture.seenWith(secret), 'orders');
  assert.equal(fixture.kubernetes.writes.length, writes);

  fixture.kubernetes.remove(secrets, keyFor('bob'));
  await fixture.driver.elapse(60_000);
  assert.deepEqual(
    [await fixture.seenWith(secret), await fixture.seenWith(fixture.secret('bob'))],
    ['refused', 'orders'],
  );
});

/** Returns the audit lines of `work`. The log may be written late, so two other changes mark the start and the end. */
async function auditedDuring(work: () => Promise<unknown>): Promise<string[]> {
  const user = randomUUID();
  const isMark = (line: string): boolean => line.includes(user);
  const audited = async (): Promise<string[]> =>
    (await readFile(guarded.logFile, 'utf8')).split('\n').filter((line) => line.includes('"audit"'));
  await alterQuotas(guarded.admin, { user }, { producer_byte_rate: 1 });
  await work();
  await alterQuotas(guarded.admin, { user }, { producer_byte_rate: undefined });
  const lines = await eventually(audited, (all) => all.filter(isMark).length === 2);
  return lines.slice(lines.findIndex(isMark) + 1, lines.findLastIndex(isMark));
}

for (const type of ['scram-sha-512', 'tls']) {
  test(`${type}: an unchanged User adds nothing to the audit log, and causes no write to Kubernetes`, async (context) => {
    const fixture = new UserFixture(context, guarded);
    const name = `quiet-${type}`;
    await fixture.apply(name, {
      authentication: { type },
      access: [reading('orders'), { ...reading('shop-*'), host: '::1' }],
      quotas: { producerByteRate: 1_000_000 },
    });
    assert.equal(fixture.ready(name), 'True Reconciled');
    const writes = fixture.kubernetes.writes.length;
    assert.deepEqual(await auditedDuring(() => fixture.driver.elapse(180_000)), []);
    assert.equal(fixture.kubernetes.writes.length, writes);
  });
}

test('the id of a certificate returns after a person has removed it from the brokers', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.apply('uma', { authentication: { type: 'tls' }, access: [reading('orders')] });
  await alterConfigs(
    guarded.admin,
    { type: 'broker', name: '' },
    { set: new Map([[certificateIdsConfig, 'other']]), remove: [] },
  );
  assert.equal(await fixture.seenWith(fixture.secret('uma')), 'refused');
  await fixture.driver.elapse(60_000);
  assert.equal(await fixture.seenWith(fixture.secret('uma')), 'orders');
});

test('a new ca.crt reaches the Secret, and the brokers keep the salt of the password', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.apply('ida', { access: [reading('orders')] });
  const setPassword = context.mock.method(KafkaUserAdmin.prototype, 'setPassword');
  fixture.kubernetes.edit<BrokerCluster>(brokerClusters, clusterKey, ({ status, ...cluster }) => {
    const security = {
      ...status!.security!,
      trustedCertificates: `${status!.security!.trustedCertificates}\n`,
    };
    return { ...cluster, status: { ...status, security } };
  });
  const old = fixture.secret('ida');
  await fixture.driver.elapse(180_000);
  assert.notEqual(fixture.secret('ida')['ca.crt'], old['ca.crt']);
  assert.equal(setPassword.mock.callCount(), 0);
});

test('a failure before or after any request to Kubernetes leads to one password, and to a complete revocation', async (context) => {
  for (let failing = 1, calls = Infinity; failing <= calls; failing++) {
    const fixture = new UserFixture(context, guarded);
    calls = 0;
    const passwords = new Set<string | undefined>([undefined]);
    fixture.kubernetes.onChange(() => passwords.add(fixture.secret('flaky')['password']));
    fixture.kubernetes.intercept = () => {
      if (++calls === failing) throw new KubeError(500, '', 'injected');
    };
    await fixture.apply('flaky', { access: [reading('orders')] });
    await fixture.driver.elapse(1_000);
    const secret = fixture.secret('flaky');
    assert.deepEqual([passwords.size, await fixture.seenWith(secret)], [2, 'orders'], `call ${failing}`);
    await fixture.delete('flaky');
    await fixture.driver.elapse(1_000);
    assert.deepEqual(
      [fixture.user('flaky'), await rulesOf('User:flaky')],
      [undefined, []],
      `call ${failing}`,
    );
  }
});

for (const type of ['scram-sha-512', 'tls']) {
  test(`${type}: a deletion closes open connections without an authorizer, and a new User does not revive the credential`, async (context) => {
    const fixture = new UserFixture(context, open);
    for (const name of ['eve', 'other'])
      await fixture.apply(name, { authentication: { type }, access: [reading('a')] });
    assert.equal(fixture.ready('eve'), 'True AccessNotEnforced');
    const secret = fixture.secret('eve');
    const connection = await (await open.connect(secret)).any();
    const others = await (await open.connect(fixture.secret('other'))).any();
    await fixture.delete('eve');
    await eventually(
      async () => connection.isOpen,
      (isOpen) => !isOpen,
    );
    assert.ok(others.isOpen);
    assert.equal(await fixture.seenWith(secret), 'refused');
    await fixture.apply('eve', { authentication: { type } });
    assert.deepEqual(
      [await fixture.seenWith(secret), await fixture.seenWith(fixture.secret('eve'))],
      ['refused', ''],
    );
  });
}

test('a certificate is renewed after two thirds of its life, and the old one stays valid', async (context) => {
  const fixture = new UserFixture(context, guarded);
  fixture.laterMs = -300 * dayMs;
  await fixture.apply('carl', { authentication: { type: 'tls' }, access: [reading('orders')] });
  const first = fixture.secret('carl');
  await fixture.driver.elapse(60_000);
  assert.deepEqual(fixture.secret('carl'), first);
  fixture.laterMs = 0;
  await fixture.driver.elapse(60_000);
  assert.notEqual(fixture.secret('carl')['tls.crt'], first['tls.crt']);
  assert.deepEqual(
    [await fixture.seenWith(first), await fixture.seenWith(fixture.secret('carl'))],
    ['orders', 'orders'],
  );
});

test('the Java client works with the client.properties of both types, also with an odd password', {
  skip: skipJava,
}, async (context) => {
  const fixture = new UserFixture(context, guarded);
  const tools = await OfficialTools.start();
  context.after(() => tools.close());
  const access = [{ topic: 'orders', operations: ['Write'] }];
  await fixture.apply('dora', { access, authentication: { passwordSecretRef: { name: 'own' } } });
  await fixture.apply('emil', { access, authentication: { type: 'tls' } });
  assert.equal(fixture.ready('dora'), 'False PasswordMissing');
  fixture.kubernetes.create(secrets, secretWith(keyFor('own'), { password: ' "a\\b"; ñ€=#\n' }));
  await fixture.driver.elapse(15_000);
  for (const name of ['dora', 'emil']) {
    const { 'client.properties': text = '', 'bootstrap.servers': address = '' } = fixture.secret(name);
    const file = join(guarded.folder, `${name}.properties`);
    await writeFile(file, text);
    const { stdout, stderr } = await tools.run('topics', [
      '--bootstrap-server',
      address,
      '--command-config',
      file,
      '--list',
    ]);
    assert.equal(stdout.trim(), 'orders', stderr);
  }
});

test('another namespace gets only the names, rules and quotas that the cluster allows, and loses them with the permission', async (context) => {
  const fixture = new UserFixture(context, guarded);
  const access = [
    reading('shop-*'),
    reading('*'),
    { cluster: true, operations: ['Alter'] },
    reading('orders'),
    reading('orders*'),
  ];
  await fixture.apply('shop/shop-a', {
    access,
    quotas: { producerByteRate: 5e6, consumerByteRate: 1e6, requestPercentage: 90 },
  });
  for (const name of ['shop/admin', 'shop/shop-root', 'stranger/shop-b']) await fixture.apply(name);
  await fixture.editCluster({ allowedNamespaces: ['*'] });
  assert.deepEqual(
    [fixture.ready('shop/shop-a'), fixture.secret('shop/shop-a')],
    ['False ClusterNotFound', {}],
  );

  const limits = {
    namespace: 'shop',
    userNames: ['shop-*'],
    quotas: { producerByteRate: 2e6, consumerByteRate: 2e6 },
  };
  const userNamespaces = [{ ...limits, resourceNames: ['shop-*', 'orders'] }];
  await fixture.editCluster({ userNamespaces, security: { superUsers: ['shop-root'] } });
  for (const name of ['shop/admin', 'shop/shop-root'])
    assert.deepEqual([fixture.ready(name), fixture.secret(name)], ['False NotAllowed', {}]);
  assert.equal(fixture.ready('stranger/shop-b'), 'False ClusterNotFound');
  assert.match(
    conditionOf(fixture.user('shop/shop-a')?.status?.conditions, 'Stalled')?.message ?? '',
    /allow access\[1\], access\[2\], access\[4\], quotas.producerByteRate, quotas.requestPercentage in/,
  );
  const secret = fixture.secret('shop/shop-a');
  assert.equal(await fixture.seenWith(secret), 'orders,shop-carts');
  assert.deepEqual(await quotasOf('shop-a'), { producer_byte_rate: 2e6, consumer_byte_rate: 1e6 });

  await fixture.apply('shop/shop-a', { access: [...access, { ...reading('shop-x'), host: '1.2' }] });
  await fixture.editCluster({ userNamespaces: [limits] });
  assert.equal(await fixture.seenWith(secret), 'shop-carts', 'an invalid rule keeps no withdrawn one');
  await fixture.editCluster({ userNamespaces: [] });
  assert.deepEqual(
    [await fixture.seenWith(secret), await rulesOf('User:shop-a'), await quotasOf('shop-a')],
    ['refused', [], {}],
  );
});

test('a User takes neither the principal of another User, nor an unmanaged password, nor a Secret of others', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.editCluster({ userNamespaces: [{ namespace: 'shop', userNames: ['*'] }] });
  await fixture.apply('twin', { access: [reading('orders')] });
  await fixture.apply('shop/twin', { access: [reading('salaries')] });
  assert.deepEqual([fixture.ready('shop/twin'), fixture.secret('shop/twin')], ['False Conflict', {}]);
  await fixture.delete('shop/twin');
  assert.equal(await fixture.seenWith(fixture.secret('twin')), 'orders');

  await setScramCredential(guarded.admin, nodeCryptography, {
    user: 'manual',
    mechanism: 'SCRAM-SHA-512',
    password: 'p',
  });
  const authentication = { passwordSecretRef: { name: 'own' } };
  for (const name of ['own', 'shop/own'])
    fixture.kubernetes.create(secrets, secretWith(keyFor(name), { password: 'q' }));
  await fixture.apply('shop/manual', { authentication });
  await fixture.apply('manual');
  assert.deepEqual(
    [fixture.ready('shop/manual'), fixture.ready('manual')],
    ['False Conflict', 'False Conflict'],
  );
  await fixture.apply('manual', { authentication });
  assert.equal(fixture.ready('manual'), 'True Reconciled');

  await fixture.apply('own');
  assert.deepEqual([fixture.ready('own'), fixture.secret('own')], ['False Conflict', { password: 'q' }]);
  await fixture.apply('thief', {
    authentication: { passwordSecretRef: { name: 'main-authorities', key: 'current-clients.key' } },
  });
  assert.equal(fixture.ready('thief'), 'False PasswordMissing');

  const { secretName, secretTemplate } = certificateFor(
    guarded.cluster,
    { name: 'company', kind: 'Issuer', group: 'cert-manager.io' },
    [],
  ).spec as { secretName: string; secretTemplate?: object };
  fixture.kubernetes.create(
    secrets,
    secretWith({ ...keyFor(secretName), ...secretTemplate }, { 'tls.key': 'key' }),
  );
  await fixture.apply('thief', {
    authentication: { passwordSecretRef: { name: secretName, key: 'tls.key' } },
  });
  assert.equal(fixture.ready('thief'), 'False PasswordMissing');
});

test('a forged status does not remove the rules of another principal', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await createAcls(guarded.admin, [rule('Topic', { principal: 'User:victim' })]);
  await fixture.apply('stranger/forger');
  fixture.kubernetes.edit<User>(users, keyFor('stranger/forger'), (user) => ({
    ...user,
    status: { principal: 'User:victim' },
  }));
  await fixture.editCluster({ userNamespaces: [] });
  assert.ok(fixture.events.reasons.includes('Revoked'));
  assert.equal((await rulesOf('User:victim')).length, 1);
});

test('a User whose finalizer is removed by hand is still revoked', async (context) => {
  const fixture = new UserFixture(context, guarded);
  await fixture.apply('hal', { access: [reading('orders')] });
  const secret = fixture.secret('hal');
  fixture.kubernetes.edit<User>(users, keyFor('hal'), (user) => ({
    ...user,
    metadata: { ...user.metadata, finalizers: [] },
  }));
  await fixture.delete('hal');
  assert.deepEqual([await fixture.seenWith(secret), await rulesOf('User:hal')], ['refused', []]);
});

test('a deletion waits for a cluster that is off, however long, but not for one that is deleted', async (context) => {
  const fixture = new UserFixture(context, guarded);
  for (const name of ['fay', 'gus']) await fixture.apply(name);
  const secret = fixture.secret('fay');
  await fixture.editCluster({ replicas: 0 });
  await fixture.delete('fay');
  fixture.laterMs = dayMs;
  await fixture.driver.elapse(10_000);
  assert.equal(fixture.ready('fay'), 'False ClusterNotReady');
  await fixture.editCluster({ replicas: 1 });
  assert.deepEqual([fixture.user('fay'), await fixture.seenWith(secret)], [undefined, 'refused']);
  fixture.kubernetes.remove(brokerClusters, clusterKey);
  await fixture.delete('gus');
  assert.deepEqual([fixture.user('gus'), fixture.events.reasons.at(-1)], [undefined, 'NotRevoked']);
});

test('a given password that ends with a line break is used as it is, with one warning', async (context) => {
  const fixture = new UserFixture(context, guarded);
  fixture.kubernetes.create(secrets, secretWith(keyFor('echoed'), { password: 'secret\n' }));
  const access = [{ ...reading('orders'), host: '*' }];
  await fixture.apply('max', { access, authentication: { passwordSecretRef: { name: 'echoed' } } });
  await fixture.driver.elapse(180_000);
  assert.deepEqual(
    [fixture.ready('max'), await fixture.seenWith(fixture.secret('max'))],
    ['True Reconciled', 'orders'],
  );
  assert.deepEqual(fixture.events.reasons, ['PasswordEndsWithNewline']);
  assert.match(conditionOf(fixture.user('max')?.status?.conditions, 'Ready')?.message ?? '', /line break/);
});
