// Tokens, certificates and authorities of a BrokerCluster, and the way from an open cluster to a secured one, on Kubernetes in memory.
// test/kubernetes/e2e/long/security.long.test.ts has the same with real brokers under load.

import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';

import type { ListenerSpec } from '../../../operator/api/v1alpha1/listener.ts';
import type { SecuritySpec } from '../../../operator/api/v1alpha1/security.ts';
import type { Certificate } from '../../../operator/broker-cluster/security/cert-manager.ts';
import type { ConfigMap, NetworkPolicy, Pod } from '../../../operator/broker-cluster/objects/objects.ts';
import { operatorCryptography as cryptography } from '../../../operator/os/cryptography.ts';
import { clientCertificate, dayMs, validity } from '../../../operator/runtime/authority.ts';
import {
  type BrokerCluster,
  brokerClusters,
  certificates,
  configMaps,
  networkPolicies,
  pods,
  secrets,
} from '../../../operator/runtime/resources.ts';
import { type Secret, secretWith, textsOf } from '../../../operator/runtime/secrets.ts';
import { ClusterFixture, key, started } from './cluster-fixture.ts';

const open: ListenerSpec = { name: 'internal', type: 'Internal', port: 9092 };
const secure: ListenerSpec = {
  name: 'secure',
  type: 'Internal',
  port: 9093,
  tls: true,
  authentication: 'scram-sha-512',
};
const mutual: ListenerSpec = {
  name: 'outside',
  type: 'NodePort',
  port: 9094,
  nodePort: 30_094,
  tls: true,
  authentication: 'tls',
};
const security = (more: Partial<SecuritySpec> = {}): SecuritySpec => ({
  authorization: true,
  authorityOverlapSeconds: 600,
  ...more,
});

const named = (suffix: string) => ({ ...key, name: `${key.name}-${suffix}` });
const secretOf = ({ kubernetes }: ClusterFixture, suffix: string) =>
  textsOf(kubernetes.find<Secret>(secrets, named(suffix)));
const filesOf = (fixture: ClusterFixture) => secretOf(fixture, 'broker-certificates');
const podUids = ({ kubernetes }: ClusterFixture) =>
  kubernetes.all<Pod>(pods).map(({ metadata }) => metadata.uid);

const isTrusted = (certificate = '', authorities = ''): boolean =>
  (authorities.match(/-----BEGIN[^]+?END CERTIFICATE-----/g) ?? []).some((authority) =>
    new X509Certificate(certificate).verify(new X509Certificate(authority).publicKey),
  );

function annotate({ kubernetes }: ClusterFixture, annotations: Record<string, string>): void {
  kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, annotations },
  }));
}

/** Fails unless each running broker can connect to each other one, for replication and for the quorum, and may do so. */
function assertConnected({ brokers }: ClusterFixture): void {
  const protocolOf = (settings: ReadonlyMap<string, string>, listener = '') =>
    new RegExp(`(?:^|,)${listener}:(\\w+)`).exec(settings.get('listener.security.protocol.map') ?? '')?.[1];
  const transition = 'listener.name.metadata_quorum.ssl.transition';
  for (const from of brokers.startSettings)
    for (const to of brokers.startSettings) {
      const listener = from.get('inter.broker.listener.name');
      assert.equal(protocolOf(to, listener), protocolOf(from, listener));
      const sendsTls = protocolOf(from, 'METADATA_QUORUM') === 'SSL' && from.get(transition) !== 'accept';
      assert.ok(sendsTls ? protocolOf(to, 'METADATA_QUORUM') === 'SSL' : to.get(transition) !== 'off');
      if (to.has('authorizer.class.name')) assert.ok(sendsTls && protocolOf(from, listener) === 'SSL');
    }
}

/** Runs until the cluster is ready, and calls `check` after each step. */
async function settleWith(fixture: ClusterFixture, check: () => void): Promise<void> {
  for (let step = 0; step === 0 || fixture.condition('Ready') !== 'True Serving'; step++) {
    assert.ok(step < 300, fixture.message('Ready'));
    await fixture.driver.elapse(4_000);
    fixture.workloads.step();
    check();
  }
}

test('an open cluster has admin tokens and no certificates, and an older image accepts its pods', async () => {
  const fixture = await started();
  const { operator, reader, tokens } = secretOf(fixture, 'admin-tokens');
  assert.match(
    tokens ?? '',
    new RegExp(
      `^administrator operator ${operator}\nadministrator administrator \\S{43}\nreader reader ${reader}\n$`,
    ),
  );
  assert.equal(fixture.kubernetes.all(secrets).length, 1);
  assert.equal(fixture.cluster.status?.security, undefined);
  // An older broker refuses to start with an unknown setting, from its file or from a variable that begins with CAUDAL_.
  assert.doesNotMatch(
    JSON.stringify([fixture.kubernetes.all(configMaps), fixture.pod.spec]),
    /admin\.token|CAUDAL_ADMIN/,
  );
  assert.ok(!JSON.stringify([fixture.cluster, fixture.pod, fixture.events]).includes(operator!));
});

test('a deleted Secret of tokens is replaced without a restart, and the nodes are prompted to mount it', async () => {
  const fixture = await started();
  const before = secretOf(fixture, 'admin-tokens');
  const uids = podUids(fixture);
  fixture.kubernetes.remove(secrets, named('admin-tokens'));
  await fixture.driver.elapse(600_000);
  assert.notEqual(secretOf(fixture, 'admin-tokens')['operator'] ?? before['operator'], before['operator']);
  assert.ok(fixture.pod.metadata.annotations?.['caudal.dev/secrets-changed']);
  assert.deepEqual(podUids(fixture), uids);
});

test('a new cluster waits for the deletion of a former Secret, and uses an orphaned one without becoming its owner', async () => {
  const former = (await started()).kubernetes.find<Secret>(secrets, named('admin-tokens'))!;
  const { labels = {}, ownerReferences = [] } = former.metadata;
  const owners = ownerReferences.map((owner) => ({ ...owner, uid: 'former' }));
  const fixture = new ClusterFixture();
  fixture.kubernetes.collectsGarbage = false;
  const metadata = { ...named('admin-tokens'), labels };
  fixture.kubernetes.create(secrets, secretWith({ ...metadata, ownerReferences: owners }, textsOf(former)));
  fixture.create();
  await fixture.settle();
  assert.deepEqual([fixture.condition('Ready'), fixture.brokers.starts], ['False Creating', 0]);
  fixture.kubernetes.remove(secrets, named('admin-tokens'));
  fixture.kubernetes.create(secrets, secretWith(metadata, textsOf(former)));
  await fixture.settle();
  assert.deepEqual(
    [fixture.condition('Ready'), secretOf(fixture, 'admin-tokens')],
    ['True Serving', textsOf(former)],
  );
  assert.equal(fixture.kubernetes.find(secrets, named('admin-tokens'))?.metadata.ownerReferences, undefined);
});

test('after the loss of the namespace, clients keep their trust only if a copy of the authorities is applied', async () => {
  const lost = await started({ listeners: [secure] });
  const trustOf = ({ cluster }: ClusterFixture) => cluster.status?.security?.trustedCertificates;
  assert.notEqual(trustOf(await started({ listeners: [secure] })), trustOf(lost));
  const former = lost.kubernetes.find<Secret>(secrets, named('authorities'))!;
  const fixture = new ClusterFixture();
  const metadata = { ...named('authorities'), labels: former.metadata.labels! };
  fixture.kubernetes.create(secrets, secretWith(metadata, textsOf(former)));
  fixture.create({ listeners: [secure] });
  await fixture.settle();
  assert.deepEqual([fixture.condition('Ready'), trustOf(fixture)], ['True Serving', trustOf(lost)]);
});

test('a foreign Secret with a needed name is not changed, and no broker starts', async () => {
  const fixture = new ClusterFixture();
  fixture.kubernetes.create(secrets, secretWith(named('authorities'), { mine: 'x' }));
  fixture.create({ listeners: [secure] });
  await fixture.settle();
  assert.equal(fixture.condition('Stalled'), 'True NameTaken');
  assert.deepEqual([secretOf(fixture, 'authorities'), fixture.brokers.starts], [{ mine: 'x' }, 0]);
});

test('a new cluster starts secured, and the certificate of a client cannot pass as a broker', async () => {
  const fixture = await started({
    replicas: 3,
    listeners: [
      secure,
      {
        name: 'outside',
        type: 'LoadBalancer',
        port: 9094,
        tls: true,
        authentication: 'tls',
        advertisedHost: 'kafka.example.org',
      },
    ],
    security: security({ superUsers: ['ada'] }),
  });
  const { status } = fixture.cluster;
  assert.deepEqual([status?.security?.nodeTls, status?.security?.authorization], ['Required', true]);
  assert.deepEqual(
    status?.listeners?.map(({ securityProtocol }) => securityProtocol),
    ['SASL_SSL', 'SSL'],
  );
  assert.equal(
    fixture.inForce('super.users'),
    'User:CN=broker,O=caudal.dev;User:CN=operator,O=caudal.dev;User:ada',
  );
  const { ingress } = fixture.kubernetes.find<NetworkPolicy>(networkPolicies, key)!.spec;
  assert.deepEqual(
    ingress.filter(({ ports }) => ports?.some(({ port }) => port === 9642)).map(({ from }) => from),
    [[{ podSelector: {} }]],
    'only the operator shares the port of the brokers',
  );
  const files = filesOf(fixture);
  const served = new X509Certificate(files['listeners.crt']!);
  for (const host of ['orders-bootstrap', 'orders-2-0.orders-brokers.a.svc', 'kafka.example.org'])
    assert.ok(served.checkHost(host), host);
  assert.ok(
    isTrusted(
      files['listeners.crt'],
      fixture.kubernetes.find<ConfigMap>(configMaps, named('ca'))?.data?.['ca.crt'],
    ),
  );
  const deps = { kubernetes: fixture.kubernetes, cryptography, clock: fixture.driver.clock };
  const client = await clientCertificate(deps, fixture.cluster, { name: 'broker' });
  const trustedBy = (listener: string): boolean =>
    isTrusted(
      client?.certificate,
      files[fixture.inForce(`listener.name.${listener}.ssl.truststore.location`)!.split('/').at(-1)!],
    );
  assert.deepEqual(['outside', 'inter_broker', 'metadata_quorum'].map(trustedBy), [true, false, false]);
  assert.ok(
    !JSON.stringify(files).includes(secretOf(fixture, 'authorities')['current-cluster.key']!.split('\n')[2]!),
  );
  await fixture.assertSteady();
});

for (const [how, listeners] of [
  ['a second listener', [secure, open]],
  ['TLS on the listener that the brokers use', [{ ...open, tls: true }]],
  ['only a new listener on the same port', [{ ...secure, port: 9092 }]],
] as const)
  test(`an open cluster gets ${how} in three rolls, in which all brokers reach each other`, async () => {
    const fixture = await started({ replicas: 3 });
    fixture.edit(() => ({ listeners, security: security() }));
    const steps = new Set<string | undefined>();
    await settleWith(fixture, () => {
      assertConnected(fixture);
      assert.ok(fixture.workloads.ready >= 2);
      steps.add(fixture.cluster.status?.security?.nodeTls);
      if (fixture.cluster.status?.security?.authorization === true)
        assert.ok(fixture.brokers.startSettings.every((settings) => settings.has('authorizer.class.name')));
    });
    assert.deepEqual([...steps], [undefined, 'Offered', 'Used', 'Required']);
    assert.deepEqual([fixture.brokers.starts, fixture.brokers.alterations], [12, []]);
    assert.deepEqual(
      fixture.cluster.status?.listeners?.map(({ name }) => name),
      listeners.map(({ name }) => name),
    );
  });

test('invalid settings hold the way at its step, and brokers that are added meanwhile join at that step', async () => {
  const fixture = await started({ replicas: 3 });
  fixture.edit(() => ({ listeners: [open, secure], config: { 'no.such.setting': 1 } }));
  await fixture.settle();
  assert.deepEqual(
    [fixture.condition('Stalled'), fixture.cluster.status?.security?.nodeTls],
    ['True InvalidConfig', undefined],
  );
  fixture.edit(() => ({ config: {}, replicas: 4 }));
  await settleWith(fixture, () => assertConnected(fixture));
  assert.equal(fixture.cluster.status?.security?.nodeTls, 'Required');
});

test('a single broker is secured in one restart, is not ready while that waits, and keeps TLS for other brokers', async () => {
  const fixture = await started({ updateApproval: 'Manual' });
  fixture.edit(() => ({ listeners: [secure] }));
  await fixture.settle();
  assert.deepEqual([fixture.condition('Ready'), fixture.brokers.starts], ['False Securing', 1]);
  fixture.edit(() => ({ updateApproval: 'Automatic' }));
  await fixture.settle();
  assert.deepEqual([fixture.condition('Ready'), fixture.brokers.starts], ['True Serving', 2]);
  fixture.edit(() => ({ listeners: [{ ...secure, authentication: 'tls' }] }));
  await fixture.settle();
  assert.equal(fixture.inForce('listener.name.secure.ssl.client.auth'), 'required');
  fixture.edit(() => ({ listeners: [open] }));
  await fixture.settle();
  assert.equal(fixture.inForce('inter.broker.listener.name'), 'INTER_BROKER');
});

test('certificates are renewed, and authorities replaced before they expire, without a restart', async () => {
  const fixture = await started({ listeners: [secure], security: security() });
  const before = filesOf(fixture);
  const uids = podUids(fixture);
  const after = async (days: number) => {
    fixture.driver.skip(days * dayMs);
    await fixture.driver.elapse(3_600_000);
    return filesOf(fixture);
  };
  assert.deepEqual(await after(240), before);
  const renewed = await after(10);
  assert.deepEqual(
    Object.keys(before)
      .filter((name) => renewed[name] !== before[name])
      .toSorted(),
    ['broker.crt', 'broker.key', 'listeners.crt', 'listeners.key'],
  );
  assert.ok(!isTrusted((await after(8 * 365))['broker.crt'], before['cluster-ca.crt']));
  assert.deepEqual([podUids(fixture), fixture.cluster.status?.security?.replacement], [uids, undefined]);
});

test('a replacement of the authorities waits in each phase for the overlap and for the files of the brokers', async () => {
  const fixture = await started({ listeners: [secure], security: security() });
  const old = filesOf(fixture);
  let mounted = old;
  fixture.brokers.handshake = ({ certificate, trusted }) =>
    isTrusted(certificate, mounted['cluster-ca.crt']) && isTrusted(mounted['broker.crt'], trusted);
  const phaseAfter = async (seconds: number) => {
    await fixture.driver.elapse(seconds * 1000);
    // Old and new files work together, and with the operator.
    const files = filesOf(fixture);
    assert.ok(
      isTrusted(files['broker.crt'], mounted['cluster-ca.crt']) &&
        isTrusted(mounted['broker.crt'], files['cluster-ca.crt']),
    );
    assert.ok(isTrusted(secretOf(fixture, 'authorities')['operator.crt'], mounted['cluster-ca.crt']));
    assert.ok(isTrusted(mounted['listeners.crt'], fixture.cluster.status?.security?.trustedCertificates));
    return fixture.cluster.status?.security?.replacement;
  };
  annotate(fixture, { 'caudal.dev/replace-authority': 'leak' });
  assert.equal(await phaseAfter(700), 'Trusting');
  mounted = filesOf(fixture);
  assert.equal(await phaseAfter(20), 'Signing');
  const late = mounted;
  mounted = filesOf(fixture);
  assert.equal(await phaseAfter(500), 'Signing');
  mounted = late;
  assert.equal(await phaseAfter(200), 'Signing');
  mounted = filesOf(fixture);
  assert.equal(await phaseAfter(20), undefined);
  for (const name of ['cluster-ca.crt', 'clients-ca.crt'])
    assert.ok(!filesOf(fixture)[name]!.includes(old[name]!));
  assert.deepEqual([fixture.condition('Ready'), fixture.brokers.starts], ['True Serving', 1]);
  await fixture.assertSteady();
});

test('with an issuer, the listeners get the certificate of cert-manager, and brokers keep their own', async () => {
  const issuerRef = { name: 'company', kind: 'ClusterIssuer', group: 'cert-manager.io' };
  const fixture = await started({ listeners: [open, mutual], security: security({ issuerRef }) });
  assert.equal(fixture.condition('Ready'), 'False WaitingForCertificate');
  const { spec } = fixture.kubernetes.find<Certificate>(certificates, named('listeners'))!;
  const alternativeNames = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  assert.partialDeepStrictEqual(spec, {
    issuerRef,
    secretName: 'orders-listeners',
    ipAddresses: alternativeNames,
  });
  const terms = { commonName: 'x', alternativeNames, ...validity(fixture.driver.clock.wall(), dayMs) };
  const authority = await cryptography.issue({ ...terms, usages: ['authority'] });
  const issued = await cryptography.issue({ ...terms, usages: ['server'] }, authority);
  const texts = { 'tls.crt': issued.certificate, 'tls.key': issued.key, 'ca.crt': authority.certificate };
  fixture.kubernetes.create(secrets, secretWith(named('listeners'), texts));
  await fixture.driver.elapse(20_000);
  assert.equal(fixture.condition('Ready'), 'True Serving');
  assert.equal(fixture.cluster.status?.security?.trustedCertificates, authority.certificate);
  assert.ok(!isTrusted(issued.certificate, filesOf(fixture)['cluster-ca.crt']));
  fixture.kubernetes.remove(secrets, named('listeners'));
  await fixture.driver.elapse(600_000);
  assert.deepEqual(
    [fixture.condition('Ready'), filesOf(fixture)['listeners.crt']],
    ['False WaitingForCertificate', issued.certificate],
  );
  fixture.edit(() => ({ security: security() }));
  await fixture.settle();
  assert.ok(isTrusted(filesOf(fixture)['listeners.crt'], filesOf(fixture)['cluster-ca.crt']));
  assert.deepEqual([fixture.kubernetes.all(certificates), fixture.brokers.starts], [[], 1]);
});

test('without cert-manager, the condition says so, and the brokers start', async () => {
  const fixture = new ClusterFixture();
  fixture.kubernetes.removeKind(certificates);
  fixture.create({
    listeners: [secure],
    security: security({ issuerRef: { name: 'x', kind: 'Issuer', group: 'cert-manager.io' } }),
  });
  await fixture.settle();
  assert.deepEqual([fixture.condition('Stalled'), fixture.brokers.starts], ['True NoCertManager', 1]);
});

test('with clusterDomain, clients get full names that the certificate has, and the quorum keeps its addresses', async () => {
  const fixture = await started({ replicas: 3, listeners: [secure] });
  fixture.edit(() => ({ clusterDomain: 'k8s.example.org' }));
  await fixture.settle();
  assert.equal(fixture.condition('Ready'), 'True Serving');
  const bootstrap = 'orders-bootstrap.a.svc.k8s.example.org';
  const host = `${fixture.pod.metadata.name}.orders-brokers.a.svc`;
  assert.equal(fixture.cluster.status?.listeners?.[0]?.bootstrapServers, `${bootstrap}:9093`);
  assert.equal(
    fixture.inForce('advertised.listeners'),
    `SECURE://${host}.k8s.example.org:9093,INTER_BROKER://${host}:9642,METADATA_QUORUM://${host}:9643`,
  );
  const served = new X509Certificate(filesOf(fixture)['listeners.crt']!);
  for (const name of [bootstrap, `${host}.k8s.example.org`, host]) assert.ok(served.checkHost(name), name);
});
