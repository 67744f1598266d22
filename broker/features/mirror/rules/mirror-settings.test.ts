// The settings of a mirror: what they select, and which ones are refused.

import assert from 'node:assert/strict';
import test from 'node:test';
import { jaasLine } from '../../../../common/peer/sasl/jaas.ts';
import { type Acl, codedAcl } from '../../../../common/protocol/acl.ts';
import { mirrorSettingsProblem } from './mirror-settings-check.ts';
import { isSecretMirrorSetting } from '../../../core/config/tables/mirror-settings-table.ts';
import { type MirrorSettings, mirrorSettingsOf, sourceEndpoint } from './mirror-settings.ts';

type Settings = Readonly<Record<string, string>>;

const settingsOf = (values: Settings): MirrorSettings => mirrorSettingsOf(new Map(Object.entries(values)));

const tokenUrl = 'https://login.example/token';
const problemOf = (values: Settings): string | undefined =>
  mirrorSettingsProblem(new Map(Object.entries({ 'bootstrap.servers': 'kafka:9092', ...values })), {
    allowedUrls: [tokenUrl],
    iamHosts: [],
  });

test('by default, a mirror selects all groups, and all topics except those that begin with two underscores', () => {
  const { selectsTopic, selectsGroup, rateBytes, forwardsWrites } = settingsOf({});
  const topics = ['orders', '_schemas', '__amazon_msk_canary', '__consumer_offsets'];
  assert.deepEqual(topics.filter(selectsTopic), ['orders', '_schemas']);
  assert.ok(selectsGroup('größe\n😀'));
  assert.deepEqual({ rateBytes, forwardsWrites }, { rateBytes: Infinity, forwardsWrites: false });
});

test('a list has whole names and patterns, and never selects the state of the brokers', () => {
  const { selectsTopic, namedTopics } = settingsOf({
    'topics.include': ' orders.v1 , log-\\d{1,2},__.*,gone,',
    'topics.exclude': 'log-9,gone',
  });
  const topics = [
    'orders.v1',
    'orders-v1',
    'orders.v12',
    'log-12',
    'log-123',
    'log-9',
    '__own',
    '__transaction_state',
  ];
  assert.deepEqual(topics.filter(selectsTopic), ['orders.v1', 'log-12', '__own']);
  assert.deepEqual(namedTopics, ['orders.v1']);
  const { selectsGroup } = settingsOf({ 'groups.include': 'app-.*,größe' });
  assert.deepEqual(['app-é', 'größe', 'grüße'].filter(selectsGroup), ['app-é', 'größe']);
});

test('a pattern that backtracks elsewhere gets its answer, and one that needs too many steps selects nothing', () => {
  const name = 'a'.repeat(249);
  assert.equal(settingsOf({ 'topics.include': '(a+)+b' }).topicSelection(name), false);
  for (const setting of ['topics.include', 'topics.exclude']) {
    const { topicSelection, selectsTopic } = settingsOf({ [setting]: '(.*){900}b' });
    assert.equal(topicSelection(name), undefined);
    assert.equal(selectsTopic(name), false);
  }
});

test('rules select ACLs by type, name, operation, permission and principal', () => {
  const { aclSelection } = settingsOf({
    'acls.include': 'TOPIC;ord.*, TRANSACTIONAL_ID',
    'acls.exclude': '*;*;Write;allow;User:CN=test\\,O=.*',
  });
  const usual: Acl = {
    resourceType: 'Topic',
    resourceName: 'orders',
    patternType: 'literal',
    principal: 'User:CN=test,O=x',
    host: '*',
    operation: 'Read',
    permission: 'allow',
  };
  const selects = (fields: Partial<Acl>): boolean | undefined =>
    aclSelection(codedAcl({ ...usual, ...fields }));
  assert.equal(selects({}), true);
  assert.equal(selects({ resourceName: 'logs' }), false);
  assert.equal(selects({ resourceType: 'Group' }), false);
  assert.equal(selects({ resourceType: 'TransactionalId', resourceName: 'x' }), true);
  assert.equal(selects({ operation: 'Write' }), false);
  assert.equal(selects({ operation: 'Write', permission: 'deny' }), true);
  assert.equal(selects({ operation: 'Write', principal: 'User:ada' }), true);
  assert.equal(settingsOf({ 'acls.include': '' }).copiesAcls, false);
});

test('an address can have a protocol and an IPv6 host', () => {
  assert.deepEqual(sourceEndpoint('SASL_SSL://kafka.example:9093'), { host: 'kafka.example', port: 9093 });
  assert.deepEqual(sourceEndpoint('[::1]:9092'), { host: '::1', port: 9092 });
});

const secret = 'hunter2';
const scram = {
  'security.protocol': 'sasl_ssl',
  'sasl.mechanism': 'SCRAM-SHA-512',
  'sasl.jaas.config': jaasLine('SCRAM-SHA-512', { username: 'ada', password: secret }),
};
const oauth = {
  'security.protocol': 'SASL_SSL',
  'sasl.mechanism': 'OAUTHBEARER',
  'sasl.jaas.config': jaasLine('OAUTHBEARER', { clientId: 'ada', clientSecret: secret }),
  'sasl.oauthbearer.token.endpoint.url': tokenUrl,
};

test('usual settings are accepted, and those with a secret are marked', () => {
  for (const values of [
    {},
    scram,
    oauth,
    { 'caudal.rate.bytes': '-1', 'topic.properties.exclude': 'segment.*, retention.ms' },
  ])
    assert.equal(problemOf(values), undefined);
  const names = [
    'sasl.jaas.config',
    'ssl.keystore.key',
    'ssl.key.password',
    'sasl.oauthbearer.client.credentials.client.secret',
    'of.a.later.release',
  ];
  assert.deepEqual([...names, 'bootstrap.servers', 'sasl.mechanism'].filter(isSecretMirrorSetting), names);
});

test('invalid settings are refused with a reason that has no secret', () => {
  const url = 'sasl.oauthbearer.token.endpoint.url';
  const cases: readonly (readonly [Settings, RegExp])[] = [
    [{ 'bootstrap.servers': ' ' }, /needs bootstrap.servers/],
    [{ 'bootstrap.servers': `ada:${secret}@kafka:9092` }, /host:port/],
    [{ 'bootstrap.servers': 'kafka:9092,kafka:65536' }, /host:port/],
    [{ 'topic.include': 'a' }, /Did you mean topics.include/],
    [{ [`password="${secret}";`]: '' }, /invalid name/],
    [{ 'topics.include': '*' }, /Write \.\* for any text/],
    [{ 'groups.exclude': 'a)(b' }, /no valid regular expression/],
    [{ 'topics.include': '(a{1000}){1000}' }, /topics.include/],
    [{ 'acls.include': 'Queue' }, /Queue is not one of Topic/],
    [{ 'topic.properties.exclude': '.*\\.ms' }, /start of names/],
    [{ 'caudal.rate.bytes': '0' }, /caudal.rate.bytes/],
    [{ 'caudal.forward.writes': 'yes' }, /true or false/],
    [{ 'security.protocol': 'TLS' }, /must be one of/],
    [{ ...scram, 'ssl.truststore.location': 'ca.pem' }, /reads no stores/],
    [{ ...scram, 'ssl.keystore.key': secret.repeat(5_000) }, /longer than 32767/],
    [{ ...scram, 'security.protocol': 'SSL' }, /needs security.protocol SASL_SSL/],
    [
      { ...scram, 'security.protocol': 'SASL_PLAINTEXT', 'ssl.truststore.certificates': 'x' },
      /needs security.protocol SSL/,
    ],
    [{ ...scram, 'sasl.mechanism': 'GSSAPI' }, /Kerberos/],
    [{ ...scram, 'sasl.jaas.config': secret }, /login module/],
    [
      { ...scram, 'sasl.jaas.config': jaasLine('SCRAM-SHA-512', { password: secret }) },
      /needs username and password/,
    ],
    [{ ...oauth, [url]: 'https://other.example/token' }, /allowed.urls/],
    [{ ...oauth, [url]: 'file:token.txt' }, /an http or https URL/],
    [
      { ...oauth, 'sasl.jaas.config': jaasLine('OAUTHBEARER', { 'ssl.keystore.location': 'key.pem' }) },
      /reads no stores/,
    ],
    [{ ...oauth, 'sasl.login.callback.handler.class': 'com.example.Handler' }, /loads no Java classes/],
  ];
  for (const [values, reason] of cases) {
    const problem = problemOf(values) ?? 'accepted';
    assert.match(problem, reason);
    assert.ok(!problem.includes(secret), problem);
  }
});
