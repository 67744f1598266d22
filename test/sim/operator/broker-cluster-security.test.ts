// Tokens, certificates and authorities of a BrokerCluster, and the way from an open cluster to a secured one, on Kubernetes in memory.
// test/kubernetes/e2e/long/security.ts has the same with real brokers under load.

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
import { ClusterWorld, key, started } from './cluster-world.ts';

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
const secretOf = ({ kubernetes }: ClusterWorld, suffix: string) =>
  textsOf(kubernetes.find<Secret>(secrets, named(suffix)));
const filesOf = (world: ClusterWorld) => secretOf(world, 'broker-certificates');
const podUids = ({ kubernetes }: ClusterWorld) =>
  kubernetes.all<Pod>(pods).map(({ metadata }) => metadata.uid);

const isTrusted = (certificate = '', authorities = ''): boolean =>
  (authorities.match(/-----BEGIN[^]+?END CERTIFICATE-----/g) ?? []).some((authority) =>
    new X509Certificate(certificate).verify(new X509Certificate(authority).publicKey),
  );

function annotate({ kubernetes }: ClusterWorld, annotations: Record<string, string>): void {
  kubernetes.edit<BrokerCluster>(brokerClusters, key, (cluster) => ({
    ...cluster,
    metadata: { ...cluster.metadata, annotations },
  }));
}

/** Fails unless each running broker can connect to each other one, for replication and for the quorum, and may do so. */
function assertConnected({ brokers }: ClusterWorld): void {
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
async function settleWith(world: ClusterWorld, check: () => void): Promise<void> {
  for (let step = 0; step === 0 || world.condition('Ready') !== 'True Serving'; step++) {
    assert.ok(step < 300, world.message('Ready'));
    await world.driver.elapse(4_000);
    world.workloads.step();
    check();
  }
}

test('an open cluster has admin tokens and no certificates, and an older image accepts its pods', async () => {
  const world = await started();
  const { operator, reader, tokens } = secretOf(world, 'admin-tokens');
  assert.match(
    tokens ?? '',
    new RegExp(
      `^administrator operator ${operator}\nadministrator administrator \\S{43}\nreader reader ${reader}\n$`,
    ),
  );
  assert.equal(world.kubernetes.all(secrets).length, 1);
  assert.equal(world.cluster.status?.security, undefined);
  // An older broker refuses to start with an unknown setting, from its file or from a variable that begins with CAUDAL_.
  assert.doesNotMatch(
    JSON.stringify([world.kubernetes.all(configMaps), world.pod.spec]),
    /admin\.token|CAUDAL_ADMIN/,
  );
  assert.ok(!JSON.stringify([world.cluster, world.pod, world.events]).includes(operator!));
});

test('a deleted Secret of tokens is replaced without a restart, and the nodes are prompted to mount it', async () => {
  const world = await started();
  const before = secretOf(world, 'admin-tokens');
  const uids = podUids(world);
  world.kubernetes.remove(secrets, named('admin-tokens'));
  await world.driver.elapse(600_000);
  assert.notEqual(secretOf(world, 'admin-tokens')['operator'] ?? before['operator'], before['operator']);
  assert.ok(world.pod.metadata.annotations?.['caudal.dev/secrets-changed']);
  assert.deepEqual(podUids(world), uids);
});

test('a new cluster waits for the deletion of a former Secret, and uses an orphaned one without becoming its owner', async () => {
  const former = (await started()).kubernetes.find<Secret>(secrets, named('admin-tokens'))!;
  const { labels = {}, ownerReferences = [] } = former.metadata;
  const owners = ownerReferences.map((owner) => ({ ...owner, uid: 'former' }));
  const world = new ClusterWorld();
  world.kubernetes.collectsGarbage = false;
  const metadata = { ...named('admin-tokens'), labels };
  world.kubernetes.create(secrets, secretWith({ ...metadata, ownerReferences: owners }, textsOf(former)));
  world.create();
  await world.settle();
  assert.deepEqual([world.condition('Ready'), world.brokers.starts], ['False Creating', 0]);
  world.kubernetes.remove(secrets, named('admin-tokens'));
  world.kubernetes.create(secrets, secretWith(metadata, textsOf(former)));
  await world.settle();
  assert.deepEqual(
    [world.condition('Ready'), secretOf(world, 'admin-tokens')],
    ['True Serving', textsOf(former)],
  );
  assert.equal(world.kubernetes.find(secrets, named('admin-tokens'))?.metadata.ownerReferences, undefined);
});

test('after the loss of the namespace, clients keep their trust only if a copy of the authorities is applied', async () => {
  const lost = await started({ listeners: [secure] });
  const trustOf = ({ cluster }: ClusterWorld) => cluster.status?.security?.trustedCertificates;
  assert.notEqual(trustOf(await started({ listeners: [secure] })), trustOf(lost));
  const former = lost.kubernetes.find<Secret>(secrets, named('authorities'))!;
  const world = new ClusterWorld();
  const metadata = { ...named('authorities'), labels: former.metadata.labels! };
  world.kubernetes.create(secrets, secretWith(metadata, textsOf(former)));
  world.create({ listeners: [secure] });
  await world.settle();
  assert.deepEqual([world.condition('Ready'), trustOf(world)], ['True Serving', trustOf(lost)]);
});

test('a foreign Secret with a needed name is not changed, and no broker starts', async () => {
  const world = new ClusterWorld();
  world.kubernetes.create(secrets, secretWith(named('authorities'), { mine: 'x' }));
  world.create({ listeners: [secure] });
  await world.settle();
  assert.equal(world.condition('Stalled'), 'True NameTaken');
  assert.deepEqual([secretOf(world, 'authorities'), world.brokers.starts], [{ mine: 'x' }, 0]);
});

test('a new cluster starts secured, and the certificate of a client cannot pass as a broker', async () => {
  const world = await started({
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
  const { status } = world.cluster;
  assert.deepEqual([status?.security?.nodeTls, status?.security?.authorization], ['Required', true]);
  assert.deepEqual(
    status?.listeners?.map(({ securityProtocol }) => securityProtocol),
    ['SASL_SSL', 'SSL'],
  );
  assert.equal(
    world.inForce('super.users'),
    'User:CN=broker,O=caudal.dev;User:CN=operator,O=caudal.dev;User:ada',
  );
  const { ingress } = world.kubernetes.find<NetworkPolicy>(networkPolicies, key)!.spec;
  assert.deepEqual(
    ingress.filter(({ ports }) => ports?.some(({ port }) => port === 9642)).map(({ from }) => from),
    [[{ podSelector: {} }]],
    'only the operator shares the port of the brokers',
  );
  const files = filesOf(world);
  const served = new X509Certificate(files['listeners.crt']!);
  for (const host of ['orders-bootstrap', 'orders-2-0.orders-brokers.a.svc', 'kafka.example.org'])
    assert.ok(served.checkHost(host), host);
  assert.ok(
    isTrusted(
      files['listeners.crt'],
      world.kubernetes.find<ConfigMap>(configMaps, named('ca'))?.data?.['ca.crt'],
    ),
  );
  const deps = { kubernetes: world.kubernetes, cryptography, clock: world.driver.clock };
  const client = await clientCertificate(deps, world.cluster, { name: 'broker' });
  const trustedBy = (listener: string): boolean =>
    isTrusted(
      client?.certificate,
      files[world.inForce(`listener.name.${listener}.ssl.truststore.location`)!.split('/').at(-1)!],
    );
  assert.deepEqual(['outside', 'inter_broker', 'metadata_quorum'].map(trustedBy), [true, false, false]);
  assert.ok(
    !JSON.stringify(files).includes(secretOf(world, 'authorities')['current-cluster.key']!.split('\n')[2]!),
  );
  await world.assertSteady();
});

for (const [how, listeners] of [
  ['a second listener', [secure, open]],
  ['TLS on the listener that the brokers use', [{ ...open, tls: true }]],
  ['only a new listener on the same port', [{ ...secure, port: 9092 }]],
] as const)
  test(`an open cluster gets ${how} in three rolls, in which all brokers reach each other`, async () => {
    const world = await started({ replicas: 3 });
    world.edit(() => ({ listeners, security: security() }));
    const steps = new Set<string | undefined>();
    await settleWith(world, () => {
      assertConnected(world);
      assert.ok(world.workloads.ready >= 2);
      steps.add(world.cluster.status?.security?.nodeTls);
      if (world.cluster.status?.security?.authorization === true)
        assert.ok(world.brokers.startSettings.every((settings) => settings.has('authorizer.class.name')));
    });
    assert.deepEqual([...steps], [undefined, 'Offered', 'Used', 'Required']);
    assert.deepEqual([world.brokers.starts, world.brokers.alterations], [12, []]);
    assert.deepEqual(
      world.cluster.status?.listeners?.map(({ name }) => name),
      listeners.map(({ name }) => name),
    );
  });

test('invalid settings hold the way at its step, and brokers that are added meanwhile join at that step', async () => {
  const world = await started({ replicas: 3 });
  world.edit(() => ({ listeners: [open, secure], config: { 'no.such.setting': 1 } }));
  await world.settle();
  assert.deepEqual(
    [world.condition('Stalled'), world.cluster.status?.security?.nodeTls],
    ['True InvalidConfig', undefined],
  );
  world.edit(() => ({ config: {}, replicas: 4 }));
  await settleWith(world, () => assertConnected(world));
  assert.equal(world.cluster.status?.security?.nodeTls, 'Required');
});

test('a single broker is secured in one restart, is not ready while that waits, and keeps TLS for other brokers', async () => {
  const world = await started({ updateApproval: 'Manual' });
  world.edit(() => ({ listeners: [secure] }));
  await world.settle();
  assert.deepEqual([world.condition('Ready'), world.brokers.starts], ['False Securing', 1]);
  world.edit(() => ({ updateApproval: 'Automatic' }));
  await world.settle();
  assert.deepEqual([world.condition('Ready'), world.brokers.starts], ['True Serving', 2]);
  world.edit(() => ({ listeners: [{ ...secure, authentication: 'tls' }] }));
  await world.settle();
  assert.equal(world.inForce('listener.name.secure.ssl.client.auth'), 'required');
  world.edit(() => ({ listeners: [open] }));
  await world.settle();
  assert.equal(world.inForce('inter.broker.listener.name'), 'INTER_BROKER');
});

test('certificates are renewed, and authorities replaced before they expire, without a restart', async () => {
  const world = await started({ listeners: [secure], security: security() });
  const before = filesOf(world);
  const uids = podUids(world);
  const after = async (days: number) => {
    world.driver.skip(days * dayMs);
    await world.driver.elapse(3_600_000);
    return filesOf(world);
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
  assert.deepEqual([podUids(world), world.cluster.status?.security?.replacement], [uids, undefined]);
});

test('a replacement of the authorities waits in each phase for the overlap and for the files of the brokers', async () => {
  const world = await started({ listeners: [secure], security: security() });
  const old = filesOf(world);
  let mounted = old;
  world.brokers.handshake = ({ certificate, trusted }) =>
    isTrusted(certificate, mounted['cluster-ca.crt']) && isTrusted(mounted['broker.crt'], trusted);
  const phaseAfter = async (seconds: number) => {
    await world.driver.elapse(seconds * 1000);
    // Old and new files work together, and with the operator.
    const files = filesOf(world);
    assert.ok(
      isTrusted(files['broker.crt'], mounted['cluster-ca.crt']) &&
        isTrusted(mounted['broker.crt'], files['cluster-ca.crt']),
    );
    assert.ok(isTrusted(secretOf(world, 'authorities')['operator.crt'], mounted['cluster-ca.crt']));
    assert.ok(isTrusted(mounted['listeners.crt'], world.cluster.status?.security?.trustedCertificates));
    return world.cluster.status?.security?.replacement;
  };
  annotate(world, { 'caudal.dev/replace-authority': 'leak' });
  assert.equal(await phaseAfter(700), 'Trusting');
  mounted = filesOf(world);
  assert.equal(await phaseAfter(20), 'Signing');
  const late = mounted;
  mounted = filesOf(world);
  assert.equal(await phaseAfter(500), 'Signing');
  mounted = late;
  assert.equal(await phaseAfter(200), 'Signing');
  mounted = filesOf(world);
  assert.equal(await phaseAfter(20), undefined);
  for (const name of ['cluster-ca.crt', 'clients-ca.crt'])
    assert.ok(!filesOf(world)[name]!.includes(old[name]!));
  assert.deepEqual([world.condition('Ready'), world.brokers.starts], ['True Serving', 1]);
  await world.assertSteady();
});

test('with an issuer, the listeners get the certificate of cert-manager, and brokers keep their own', async () => {
  const issuerRef = { name: 'company', kind: 'ClusterIssuer', group: 'cert-manager.io' };
  const world = await started({ listeners: [open, mutual], security: security({ issuerRef }) });
  assert.equal(world.condition('Ready'), 'False WaitingForCertificate');
  const { spec } = world.kubernetes.find<Certificate>(certificates, named('listeners'))!;
  const alternativeNames = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  assert.partialDeepStrictEqual(spec, {
    issuerRef,
    secretName: 'orders-listeners',
    ipAddresses: alternativeNames,
  });
  const terms = { commonName: 'x', alternativeNames, ...validity(world.driver.clock.wall(), dayMs) };
  const authority = await cryptography.issue({ ...terms, usages: ['authority'] });
  const issued = await cryptography.issue({ ...terms, usages: ['server'] }, authority);
  const texts = { 'tls.crt': issued.certificate, 'tls.key': issued.key, 'ca.crt': authority.certificate };
  world.kubernetes.create(secrets, secretWith(named('listeners'), texts));
  await world.driver.elapse(20_000);
  assert.equal(world.condition('Ready'), 'True Serving');
  assert.equal(world.cluster.status?.security?.trustedCertificates, authority.certificate);
  assert.ok(!isTrusted(issued.certificate, filesOf(world)['cluster-ca.crt']));
  world.kubernetes.remove(secrets, named('listeners'));
  await world.driver.elapse(600_000);
  assert.deepEqual(
    [world.condition('Ready'), filesOf(world)['listeners.crt']],
    ['False WaitingForCertificate', issued.certificate],
  );
  world.edit(() => ({ security: security() }));
  await world.settle();
  assert.ok(isTrusted(filesOf(world)['listeners.crt'], filesOf(world)['cluster-ca.crt']));
  assert.deepEqual([world.kubernetes.all(certificates), world.brokers.starts], [[], 1]);
});

test('without cert-manager, the condition says so, and the brokers start', async () => {
  const world = new ClusterWorld();
  world.kubernetes.removeKind(certificates);
  world.create({
    listeners: [secure],
    security: security({ issuerRef: { name: 'x', kind: 'Issuer', group: 'cert-manager.io' } }),
  });
  await world.settle();
  assert.deepEqual([world.condition('Stalled'), world.brokers.starts], ['True NoCertManager', 1]);
});

test('with clusterDomain, clients get full names that the certificate has, and the quorum keeps its addresses', async () => {
  const world = await started({ replicas: 3, listeners: [secure] });
  world.edit(() => ({ clusterDomain: 'k8s.example.org' }));
  await world.settle();
  assert.equal(world.condition('Ready'), 'True Serving');
  const bootstrap = 'orders-bootstrap.a.svc.k8s.example.org';
  const host = `${world.pod.metadata.name}.orders-brokers.a.svc`;
  assert.equal(world.cluster.status?.listeners?.[0]?.bootstrapServers, `${bootstrap}:9093`);
  assert.equal(
    world.inForce('advertised.listeners'),
    `SECURE://${host}.k8s.example.org:9093,INTER_BROKER://${host}:9642,METADATA_QUORUM://${host}:9643`,
  );
  const served = new X509Certificate(filesOf(world)['listeners.crt']!);
  for (const name of [bootstrap, `${host}.k8s.example.org`, host]) assert.ok(served.checkHost(name), name);
});
