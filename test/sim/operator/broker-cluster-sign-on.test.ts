// The provider, the rights of groups and the console's single sign-on, on Kubernetes in memory.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { type Acl, aclText } from '../../../common/protocol/acl.ts';
import type { GroupRights } from '../../../operator/api/v1alpha1/oidc.ts';
import type { ConsoleDeployment } from '../../../operator/broker-cluster/console/deployment.ts';
import { consoleListener } from '../../../operator/broker-cluster/console/listener-choice.ts';
import { signOnVariables } from '../../../operator/broker-cluster/console/sign-on.ts';
import type { NetworkPolicy, PodSpec } from '../../../operator/broker-cluster/objects/objects.ts';
import { isSecuritySetting } from '../../../operator/broker-cluster/security/security-settings.ts';
import { settingsOf } from '../../../operator/broker-cluster/settings/settings.ts';
import { aclsOf } from '../../../operator/runtime/access/acls.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { ObjectCache } from '../../../operator/runtime/object-cache.ts';
import {
  brokerClusters,
  deployments,
  networkPolicies,
  secrets,
} from '../../../operator/runtime/resources.ts';
import { type Secret, secretWith } from '../../../operator/runtime/secrets.ts';
import { type ClusterFixture, key, type Spec, started, startedOnOldClaim } from './cluster-fixture.ts';

const passwords = {
  name: 'apps',
  type: 'Internal',
  port: 9092,
  tls: true,
  authentication: 'scram-sha-512',
} as const;
const people = { ...passwords, name: 'people', port: 9093, allowTokens: true } as const;
const oidc = { issuer: 'https://login.example.com/', audience: 'caudal', groupsClaim: 'groups' };
const security = { authorization: true, authorityOverlapSeconds: 60, oidc };

const reading = (name: string, ...topics: string[]): GroupRights => ({
  name,
  access: topics.map((topic) => ({ topic, operations: ['Read'], effect: 'Allow' })),
});
const aclOf = (name: string, topic: string): Acl =>
  aclsOf(`Group:${name}`, reading(name, topic).access[0]!)[0]!;
const specWith = (...groups: GroupRights[]): Partial<Spec> => ({
  listeners: [passwords, people],
  security: { ...security, ...(groups.length > 0 && { groups }) },
});
const rulesOf = ({ acls }: ClusterFixture): string[] =>
  [...acls.present.values()].map(({ principal, resourceName }) => `${principal} ${resourceName}`).toSorted();

async function change(fixture: ClusterFixture, spec: Partial<Spec>): Promise<void> {
  fixture.edit(() => spec);
  await fixture.run(90);
}

test('a cluster without a provider keeps its pods and settings, so an upgrade of the operator restarts no broker', async () => {
  const fixture = await startedOnOldClaim({
    listeners: [passwords, { ...passwords, name: 'mutual', port: 9094, authentication: 'tls' }],
    security: { authorization: true, authorityOverlapSeconds: 60 },
    schemaRegistry: { port: 8081 },
  });
  const marks = ['template', 'settings', 'security'].map(
    (name) => fixture.pod.metadata.annotations?.[`caudal.dev/${name}`],
  );
  assert.deepEqual(marks, ['3f859132a7', 'ad91081a63', 'b83b7886be']);
  assert.equal(fixture.condition('GroupAccessReady'), 'undefined undefined');
  assert.equal(fixture.acls.writes, 0);
  // spec.config could have this setting in earlier releases, where it was no part of the mark.
  assert.equal(isSecuritySetting('listener.name.apps.oauthbearer.connections.max.reauth.ms'), false);
});

test('the ACLs follow the groups without a restart, come back after a deletion, and an unchanged spec writes nothing', async () => {
  const fixture = await started(specWith(reading('shop', 'a', 'a', 'b'), reading('audit', 'a')));
  assert.deepEqual(rulesOf(fixture), ['Group:audit a', 'Group:shop a', 'Group:shop b']);
  assert.equal(fixture.condition('GroupAccessReady'), 'True Reconciled');
  const { writes } = fixture.acls;
  await fixture.assertSteady();
  assert.equal(fixture.acls.writes, writes);
  await change(fixture, specWith(reading('shop', 'b', 'c')));
  fixture.acls.present.delete(aclText(aclOf('shop', 'b')));
  await fixture.run(130);
  assert.deepEqual(rulesOf(fixture), ['Group:shop b', 'Group:shop c']);
  await change(fixture, specWith());
  assert.deepEqual([rulesOf(fixture), fixture.acls.ownership.size], [[], 0]);
  assert.equal(fixture.condition('GroupAccessReady'), 'undefined undefined');
  assert.equal(fixture.brokers.starts, 1);
});

test('the ACLs of others stay and are reported, also one that the spec has too', async () => {
  const fixture = await started(specWith());
  for (const acl of [aclOf('shop', 'same'), aclOf('shop', 'extra'), aclOf('other', 'a')])
    fixture.acls.present.set(aclText(acl), acl);
  await change(fixture, specWith(reading('shop', 'same', 'own')));
  assert.match(
    fixture.message('GroupAccessReady'),
    /others have made for these groups: 2, such as ".* extra"/,
  );
  await change(fixture, specWith());
  assert.deepEqual(rulesOf(fixture), ['Group:other a', 'Group:shop extra', 'Group:shop same']);
});

test('no ACL is left behind when a change is interrupted at any step, and the groups then leave the spec', async () => {
  const fixture = await started(specWith());
  // The change has four writes, and each can fail before or after its effect.
  for (let failsAt = 1; failsAt <= 8; failsAt++) {
    await change(fixture, specWith(reading('shop', 'a')));
    let steps = 0;
    fixture.acls.disturb = () => {
      if (++steps >= failsAt) throw new BrokersUnavailableError('no answer');
    };
    fixture.edit(() => specWith(reading('shop', 'b')));
    await fixture.run(12);
    assert.ok(steps >= failsAt, `step ${failsAt} exists`);
    fixture.acls.disturb = () => undefined;
    await change(fixture, specWith());
    assert.deepEqual([rulesOf(fixture), fixture.acls.ownership.size], [[], 0], `step ${failsAt}`);
  }
});

test('a resource that has lost its status still deletes its ACLs, but not while it is paused', async () => {
  const fixture = await started(specWith(reading('shop', 'a')));
  await change(fixture, { ...specWith(), paused: true });
  assert.deepEqual(rulesOf(fixture), ['Group:shop a']);
  fixture.kubernetes.edit(brokerClusters, key, (cluster) => ({ ...cluster, status: {} }));
  await change(fixture, { paused: false });
  await fixture.run(600);
  assert.deepEqual(rulesOf(fixture), []);
});

test('a refusal of the brokers is in the status, and the cluster stays ready', async () => {
  const fixture = await started(specWith());
  fixture.acls.disturb = () => {
    throw new BrokerRefusal('INVALID_REQUEST', 'the host is invalid');
  };
  await change(fixture, specWith(reading('shop', 'a')));
  assert.deepEqual(
    [fixture.condition('GroupAccessReady'), fixture.condition('Ready')],
    ['False Refused', 'True Serving'],
  );
  assert.match(fixture.message('GroupAccessReady'), /the host is invalid/);
});

test('a withdrawn right ends and its denial stays, also if the brokers refuse to store the owner of a new ACL', async () => {
  const denial = { topic: 'a-secret', operations: ['Read'], effect: 'Deny' } as const;
  const fixture = await started(
    specWith({ name: 'shop', access: [...reading('shop', 'a*').access, denial] }),
  );
  fixture.acls.setOwned = () => Promise.reject(new BrokerRefusal('INVALID_CONFIG', 'the value is too long'));
  await change(fixture, specWith(reading('shop', 'b')));
  assert.equal(fixture.condition('GroupAccessReady'), 'False Refused');
  assert.deepEqual(rulesOf(fixture), ['Group:shop a-secret']);
});

test('the provider does not replace the allowed URLs of spec.config, which a mirror needs for its tokens', async () => {
  const setting = 'org.apache.kafka.sasl.oauthbearer.allowed.urls';
  const { cluster } = await started({ ...specWith(), config: { [setting]: 'https://source.example/token' } });
  assert.equal(
    settingsOf(cluster, 1, 'Required').get(setting),
    'https://source.example/token,https://login.example.com/.well-known/openid-configuration',
  );
});

test('the brokers accept each audience once, and the console asks for the main one', async () => {
  const additionalAudiences = ['tools', 'command', 'caudal'];
  const { cluster } = await started({
    ...specWith(),
    security: { ...security, oidc: { ...oidc, additionalAudiences } },
    console: { oidc: { clientId: 'caudal' } },
  });
  assert.equal(
    settingsOf(cluster, 1, 'Required').get('listener.name.people.sasl.oauthbearer.expected.audience'),
    'caudal,command,tools',
  );
  assert.equal(signOnVariables(cluster)['CAUDAL_CONSOLE_OIDC_AUDIENCE'], 'caudal');
});

test('a console without single sign-on keeps its listener with passwords when one for tokens is added', async () => {
  const tokens = { ...passwords, name: 'tokens', port: 9094, authentication: 'oauth' } as const;
  const { cluster } = await started({ listeners: [tokens, passwords], security, console: {} });
  assert.equal(consoleListener(cluster)?.name, 'apps');
  assert.equal(
    consoleListener({ ...cluster, spec: { ...cluster.spec, listeners: [tokens] } })?.name,
    'tokens',
  );
});

test('the operator forgets the Secrets of a console when it no longer needs them, or its cluster is deleted', async (context) => {
  const forget = context.mock.method(ObjectCache.prototype, 'forget');
  const forgotten = (): string[] =>
    forget.mock.calls.map((call) => call.arguments[1].name).filter((name) => name.startsWith('client-'));
  const consoleWith = (name: string): Partial<Spec> => ({
    console: { oidc: { clientId: 'console', clientSecretRef: { name, key: 'client-secret' } } },
  });
  const fixture = await started({ ...specWith(), ...consoleWith('client-old') });
  await change(fixture, consoleWith('client-new'));
  assert.deepEqual(forgotten(), ['client-old']);
  await fixture.kubernetes.delete(brokerClusters, key);
  await fixture.run(10);
  assert.deepEqual(forgotten(), ['client-old', 'client-new']);
});

test('a change of the provider restarts the broker once, and its authorities are mounted', async () => {
  const fixture = await started(specWith());
  const caSecretRef = { name: 'login', key: 'root.pem' };
  await change(fixture, { security: { ...security, oidc: { ...oidc, groupsClaim: 'roles' } } });
  await fixture.settle();
  assert.equal(fixture.brokers.starts, 2);
  await change(fixture, { security: { ...security, oidc: { ...oidc, caSecretRef } } });
  assert.equal(fixture.brokers.starts, 2, 'the broker keeps running while the Secret is missing');
  assert.match(fixture.message('Ready'), /preflight pod/);
  fixture.kubernetes.create(secrets, secretWith({ ...key, name: 'login' }, { 'root.pem': 'a' }));
  await fixture.run(300);
  await fixture.settle();
  assert.equal(fixture.brokers.starts, 3);
  assert.partialDeepStrictEqual(fixture.pod.spec?.volumes, [
    { secret: { secretName: 'login', items: [{ key: 'root.pem', path: 'ca.crt' }] } },
  ]);
});

test('the console uses the listener with tokens, waits for its Secret, and gets a new pod for a new secret', async () => {
  const clientSecretRef = { name: 'client', key: 'client-secret' };
  const fixture = await started({
    ...specWith(),
    console: {
      pathPrefix: '/kafka',
      ingress: { host: 'tools.example.com', tlsSecretName: 'tools' },
      oidc: { clientId: 'console', clientSecretRef, name: '$(HOME)' },
    },
  });
  assert.equal(fixture.condition('ConsoleReady'), 'False SecretMissing');
  assert.equal(
    fixture.cluster.status?.console?.redirectUri,
    'https://tools.example.com/kafka/api/v1/session/oidc/callback',
  );
  const secretKey = { ...key, name: 'client' };
  fixture.kubernetes.create(secrets, secretWith(secretKey, { 'client-secret': 'first' }));
  await fixture.run(90);
  const template = (): ConsoleDeployment['spec']['template'] =>
    fixture.kubernetes.find<ConsoleDeployment>(deployments, { ...key, name: 'orders-console' })!.spec
      .template;
  const first = template();
  const { env = [] } = (first.spec as unknown as PodSpec).containers[0]!;
  assert.partialDeepStrictEqual(Object.fromEntries(env.map(({ name, value }) => [name, value])), {
    CAUDAL_BOOTSTRAP_SERVERS: 'orders-bootstrap.a.svc:9093',
    CAUDAL_CONSOLE_CLUSTER_NAME: 'a/orders',
    CAUDAL_CONSOLE_OIDC_ISSUER: oidc.issuer,
    CAUDAL_CONSOLE_OIDC_NAME: '$$(HOME)',
  });
  const { ingress } = fixture.kubernetes.find<NetworkPolicy>(networkPolicies, key)!.spec;
  assert.deepEqual(ingress.at(-1)?.ports, [{ port: 9093, protocol: 'TCP' }]);
  await fixture.run(90);
  assert.deepEqual(template(), first);
  const { data = {} } = secretWith(secretKey, { 'client-secret': 'second' });
  fixture.kubernetes.edit<Secret>(secrets, secretKey, (secret) => ({ ...secret, data }));
  await fixture.run(90);
  assert.notDeepEqual(template().metadata.annotations, first.metadata.annotations);
  assert.equal(fixture.brokers.starts, 1);
});
