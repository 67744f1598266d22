// The conversion reports what would break a move: certificates and addresses that clients lose, and names that the old cluster has.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stringify } from 'yaml';

import { convert, kafka, plain, pool, topic } from '../../../test/support/strimzi-conversion.ts';
import { convertStrimzi } from './conversion.ts';

const outside = { name: 'outside', port: 9094, type: 'loadbalancer', tls: true };
const withListener = (fields: object): object => kafka({ listeners: [plain, { ...outside, ...fields }] });
const brokerCertChainAndKey = { secretName: 'own', certificate: 'tls.crt', key: 'tls.key' };
const alternativeNames = ['kafka.example.org'];

test('an address that clients lose counts as left out, with advice, and its listener stays', () => {
  for (const [configuration, advice] of [
    [{ bootstrap: { host: 'kafka.example.org' } }, 'advertisedHost'],
    [{ bootstrap: { loadBalancerIP: '192.0.2.1' } }, 'advertisedHost'],
    [{ bootstrap: { externalIPs: ['192.0.2.1'] } }, 'advertisedHost'],
    [{ bootstrap: { annotations: { 'external-dns.alpha.kubernetes.io/hostname': 'a' } } }, 'advertisedHost'],
    [{ advertisedHostTemplate: 'kafka-{nodeId}.example.org' }, 'advertisedHost'],
    [{ advertisedPortTemplate: '9000 + {nodeId}' }, 'advertisedPort'],
    [{ brokers: [{ broker: 0, advertisedHost: 'a.example.org' }] }, 'advertisedHost'],
    [{ brokers: [{ broker: 0, advertisedPort: 9000 }] }, 'advertisedPort'],
  ] as const) {
    const { spec, text, leftOut } = convert(withListener({ configuration }));
    assert.equal(leftOut.length, 1, JSON.stringify(configuration));
    assert.match(text, new RegExp(`^# LEFT OUT: .*: .*${advice}`, 'm'));
    assert.equal((spec['listeners'] as unknown[]).length, 2);
  }
});

test('the advice for an internal listener names its Service, because advertisedHost has no effect there', () => {
  const { text } = convert(
    withListener({ type: 'internal', configuration: { bootstrap: { host: 'a.example.org' } } }),
  );
  assert.match(text, /^# LEFT OUT: .*host: .*shop-bootstrap/m);
  assert.doesNotMatch(text, /advertisedHost/);
});

test('a listener without TLS loses nothing with its certificate', () => {
  const configuration = { brokerCertChainAndKey, bootstrap: { alternativeNames } };
  const { notes, leftOut } = convert(withListener({ tls: false, configuration }));
  assert.deepEqual(leftOut, []);
  assert.equal(notes.length, 2);
});

test('a cluster authority of the user counts as left out, and one of Strimzi does not', () => {
  const own = convert(kafka({}, { clusterCa: { generateCertificateAuthority: false } }));
  assert.deepEqual(own.leftOut, ['spec.clusterCa']);
  assert.deepEqual(own.kinds, ['BrokerCluster']);
  assert.deepEqual(convert(kafka({}, { clusterCa: { validityDays: 30 } })).leftOut, []);
});

function outsideOf(input: object): Record<string, unknown> {
  const { spec, leftOut } = convert(input);
  assert.deepEqual(leftOut, []);
  return (spec['listeners'] as Record<string, unknown>[])[1]!;
}

test('the certificate, its further names and the authority for clients are carried over', () => {
  const configuration = { brokerCertChainAndKey, bootstrap: { alternativeNames } };
  const listeners = [plain, { ...outside, authentication: { type: 'tls' }, configuration }];
  assert.partialDeepStrictEqual(
    outsideOf(kafka({ listeners }, { clientsCa: { generateCertificateAuthority: false } })),
    {
      certificateSecretRef: { name: 'own', certificate: 'tls.crt', key: 'tls.key' },
      alternativeNames,
      clientCaSecretRef: { name: 'shop-clients-ca-cert' },
    },
  );
  assert.equal(outsideOf(kafka({ listeners }))['clientCaSecretRef'], undefined);
});

test('IP families are carried over, and those of the internal Services do not reach a load balancer', () => {
  const families = { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv6', 'IPv4'] };
  assert.partialDeepStrictEqual(outsideOf(withListener({ configuration: families })), families);
  const inside = kafka({ listeners: [plain, outside], template: { bootstrapService: families } });
  assert.partialDeepStrictEqual(convert(inside).spec, families);
  assert.equal(outsideOf(inside)['ipFamilyPolicy'], 'SingleStack');
});

test('routes keep their hosts, if those of the brokers differ only by the id', () => {
  const bootstrap = { host: 'k.example.org', labels: { router: 'private' } };
  const hostTemplate = 'k0-{nodeId}.example.org';
  const brokers = [0, 1].map((broker) => ({ broker, host: `k0-${broker}.example.org` }));
  for (const [type, fields, expected] of [
    ['route', { hostTemplate, advertisedHostTemplate: hostTemplate }, {}],
    ['ingress', { brokers, class: 'nginx' }, { className: 'nginx' }],
    [
      'tlsroute',
      { hostTemplate, parentRefs: [{ kind: 'Gateway', name: 'a' }] },
      { parentRef: { name: 'a' } },
    ],
  ] as const) {
    const { route } = outsideOf(withListener({ type, configuration: { bootstrap, ...fields } }));
    assert.deepEqual(route, { ...bootstrap, brokerHost: 'k0-{id}.example.org', ...expected });
  }
  for (const fields of [
    { brokers: [...brokers, { broker: 2, host: 'other-2.example.org' }] },
    { hostTemplate, perBrokerLabelsTemplate: { router: 'public' } },
    { hostTemplate, advertisedPortTemplate: '8443' },
  ])
    assert.equal(
      convert(withListener({ type: 'route', configuration: { bootstrap, ...fields } })).leftOut.length,
      1,
    );
});

test('a cluster is left out if its brokers would have the pod and claim names of a pool of Strimzi', () => {
  for (const pools of [[pool('1')], [pool('a'), pool('12', { roles: ['controller'] })]]) {
    const { kinds, text } = convert(kafka(), ...pools);
    assert.deepEqual(kinds, []);
    assert.match(text, /^# LEFT OUT: Kafka shop metadata.name: .*data-shop-12?-0.*only the pool/m);
  }
  assert.deepEqual(convert(pool('1')).kinds, []);
  for (const name of ['0', '01', 'a-1', '1a']) assert.deepEqual(convert(kafka(), pool(name)).leftOut, []);
});

test('the pool of another cluster conflicts only in the same namespace', () => {
  const other = (namespace: string): object => kafka({}, {}, { name: 'shop-eu', namespace });
  for (const name of ['eu', 'eu-1']) {
    const metadata = { name, namespace: 'a', labels: { 'strimzi.io/cluster': 'shop' } };
    assert.deepEqual(convert(other('a'), { ...pool(name), metadata }).leftOut, ['metadata.name']);
    assert.deepEqual(convert(other('b'), { ...pool(name), metadata }).leftOut, []);
  }
});

test('files that were joined without a separator fail with a hint, and other invalid YAML does not get it', () => {
  const yaml = stringify(topic());
  const json = JSON.stringify(topic(), undefined, 2);
  for (const text of [yaml + yaml, yaml.trimEnd() + yaml, `${json}\n${json}`, json + json])
    assert.throws(() => convert(text), { name: 'CommandError', message: /line with ---.*folder/ });
  assert.throws(() => convert(`${yaml}spec: {}\n---\n${yaml}`), { name: 'CommandError', message: /unique$/ });
});

test('only a kind that connects to the brokers is advised to get the address of the new cluster', () => {
  const noteOf = (kind: string): string => {
    const text = JSON.stringify({ apiVersion: 'kafka.strimzi.io/v1beta2', kind, metadata: { name: 'a' } });
    const [result] = convertStrimzi([{ name: 'a.json', text }]);
    return result?.findings.map((finding) => `${finding.level}: ${finding.text}`).join() ?? '';
  };
  for (const kind of ['KafkaConnect', 'KafkaBridge', 'KafkaMirrorMaker2'])
    assert.match(noteOf(kind), /^note: .*the address of the new cluster/);
  assert.match(noteOf('KafkaRebalance'), /^note: not needed/);
  assert.match(noteOf('KafkaConnector'), /^note: .*Keep it with its KafkaConnect$/);
});
