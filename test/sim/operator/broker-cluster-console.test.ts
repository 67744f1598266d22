// `spec.console` on Kubernetes in memory. The tests create the pods of the Deployment themselves.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { parseJavaProperties } from '../../../common/base/text/java-properties.ts';
import { produceBodyBytesMax } from '../../../console/server/limits.ts';
import type { ConsoleDeployment } from '../../../operator/broker-cluster/console/deployment.ts';
import type {
  NetworkPolicy,
  Pod,
  PodDisruptionBudget,
  PodSpec,
  Service,
} from '../../../operator/broker-cluster/objects/objects.ts';
import { isOfConsole } from '../../../operator/broker-cluster/ownership.ts';
import { KubeError, type KubeObject } from '../../../operator/runtime/kubernetes.ts';
import {
  deployments,
  disruptionBudgets,
  httpRoutes,
  ingresses,
  networkPolicies,
  pods,
  services,
} from '../../../operator/runtime/resources.ts';
import { ClusterFixture, key, type Spec, started } from './cluster-fixture.ts';

const consoleKey = { ...key, name: 'orders-console' };
const open = { name: 'internal', type: 'Internal', port: 9092 } as const;
const withPasswords = {
  ...open,
  name: 'users',
  port: 9093,
  tls: true,
  authentication: 'scram-sha-512',
} as const;
const withCertificates = { ...open, name: 'apps', port: 9094, tls: true, authentication: 'tls' } as const;
const ingress = { host: 'tools.example.com', tlsSecretName: 'tools' };
const httpRoute = { host: 'tools.example.com', parentRef: { name: 'public' }, scheme: 'https' } as const;
const ready = { conditions: [{ type: 'Ready', status: 'True' }] };

const deploymentOf = (fixture: ClusterFixture): ConsoleDeployment =>
  fixture.kubernetes.find<ConsoleDeployment>(deployments, consoleKey)!;
const podSpecOf = (fixture: ClusterFixture): PodSpec =>
  deploymentOf(fixture).spec.template.spec as unknown as PodSpec;
const variablesOf = (fixture: ClusterFixture): Record<string, string | undefined> =>
  Object.fromEntries(podSpecOf(fixture).containers[0]!.env!.map(({ name, value }) => [name, value]));
const kindsOf = (fixture: ClusterFixture): string[] =>
  fixture.kubernetes
    .all()
    .filter(isOfConsole)
    .map(({ kind }) => kind)
    .toSorted();

async function change(fixture: ClusterFixture, spec: { readonly [K in keyof Spec]?: Spec[K] | undefined }) {
  fixture.edit(() => spec as Partial<Spec>);
  await fixture.run(90);
}

/** Shows the controller a pod of the current template for a moment. Returns the condition. */
async function withPod(fixture: ClusterFixture, status: NonNullable<Pod['status']>): Promise<string> {
  const podKey = { ...key, name: 'orders-console-abc' };
  const metadata = { ...deploymentOf(fixture).spec.template.metadata, ...podKey };
  fixture.kubernetes.create<Pod>(pods, { apiVersion: 'v1', kind: 'Pod', metadata, status });
  await fixture.driver.elapse(90_000);
  const condition = `${fixture.condition('ConsoleReady')}: ${fixture.message('ConsoleReady')}`;
  assert.equal(fixture.condition('Ready'), 'True Serving');
  fixture.kubernetes.remove(pods, podKey, { gracePeriodSeconds: 0 });
  return condition;
}

test('a console comes and goes without a restart of a broker, and leaves nothing behind', async () => {
  const fixture = await started({ replicas: 3 });
  const before = fixture.kubernetes.all().length;
  await change(fixture, {
    console: { ingress, pathPrefix: '/kafka', networkPolicyPeers: [{ podSelector: {} }] },
  });
  assert.deepEqual(kindsOf(fixture), ['Deployment', 'Ingress', 'NetworkPolicy', 'Service']);
  assert.deepEqual(fixture.cluster.status?.console, {
    url: 'http://orders-console.a.svc:8080/kafka/',
    publicUrl: 'https://tools.example.com/kafka/',
  });
  assert.equal(await withPod(fixture, ready), 'True Serving: Open https://tools.example.com/kafka/');
  await fixture.run(90);
  const writes = fixture.kubernetes.writes.length;
  await fixture.run(600);
  assert.deepEqual(fixture.kubernetes.writes.slice(writes), []);
  await change(fixture, { console: { httpRoute } });
  assert.deepEqual(kindsOf(fixture), ['Deployment', 'HTTPRoute', 'Service']);
  await change(fixture, { console: undefined });
  assert.equal(fixture.kubernetes.all().length, before);
  assert.deepEqual([fixture.cluster.status?.console, fixture.message('ConsoleReady')], [undefined, '']);
  assert.equal(fixture.brokers.starts, 3);
  await fixture.assertSteady();
});

test('no selector of the brokers matches the pod, and the network policy lets it reach its listener', async () => {
  const networkPolicyPeers = [{ podSelector: { matchLabels: { team: 'shop' } } }];
  const template = { metadata: { labels: { 'app.kubernetes.io/component': 'broker' } } };
  const fixture = await started({ listeners: [{ ...open, networkPolicyPeers }], console: { template } });
  const { labels } = deploymentOf(fixture).spec.template.metadata;
  const matches = (selector: object = {}): boolean =>
    Object.entries(selector).every(([name, value]) => labels[name] === value);
  const selecting = fixture.kubernetes.all<Service>(services).filter(({ spec }) => matches(spec.selector));
  assert.deepEqual(
    selecting.map(({ metadata }) => metadata.name),
    [consoleKey.name],
  );
  assert.ok(
    !matches(fixture.kubernetes.find<PodDisruptionBudget>(disruptionBudgets, key)!.spec.selector.matchLabels),
  );
  const { spec } = fixture.kubernetes.find<NetworkPolicy>(networkPolicies, key)!;
  assert.ok(!matches(spec.podSelector.matchLabels));
  assert.deepEqual(spec.ingress.at(-1), {
    ports: [{ port: 9092, protocol: 'TCP' }],
    from: [{ podSelector: deploymentOf(fixture).spec.selector }],
  });
  const own = fixture.kubernetes.find<NetworkPolicy>(networkPolicies, consoleKey)!;
  assert.deepEqual(own.spec.ingress, [{ from: networkPolicyPeers }]);
});

test('allowWrites allows or forbids changes; without it, the console decides by the listener', async () => {
  const fixture = await started({ console: {} });
  const toggles = (): unknown[] =>
    ['ALLOW_WRITES', 'READ_ONLY'].map((name) => variablesOf(fixture)[`CAUDAL_CONSOLE_${name}`]);
  assert.deepEqual(toggles(), [undefined, undefined]);
  assert.match(await withPod(fixture, ready), /-n a port-forward service\/orders-console 8080/);
  await change(fixture, { console: { allowWrites: true } });
  assert.deepEqual(toggles(), ['true', undefined]);
  await change(fixture, { console: { allowWrites: false } });
  assert.deepEqual(toggles(), [undefined, 'true']);
});

test('on a secured cluster the console prefers the listener with passwords, trusts the authority, and gets no Secret', async () => {
  const fixture = await started({ listeners: [open, withCertificates, withPasswords], console: {} });
  const { metadata, spec } = deploymentOf(fixture).spec.template;
  assert.equal(variablesOf(fixture)['CAUDAL_BOOTSTRAP_SERVERS'], 'orders-bootstrap.a.svc:9093');
  assert.deepEqual(parseJavaProperties(metadata.annotations['caudal.dev/client-properties']!), {
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': fixture.cluster.status?.security?.trustedCertificates,
  });
  assert.doesNotMatch(JSON.stringify(spec), /secret/i);
  assert.equal(spec['automountServiceAccountToken'], false);
});

test('without a listener on which people can sign in, there is no console, and the condition says so', async () => {
  const security = { authorization: true, authorityOverlapSeconds: 60 };
  for (const spec of [
    { listeners: [withCertificates], console: {} },
    { listeners: [open], security, console: {} },
    { listeners: [withPasswords, withCertificates], console: { listener: 'apps' } },
  ]) {
    const fixture = await started(spec);
    assert.deepEqual(
      [fixture.condition('ConsoleReady'), fixture.condition('Ready')],
      ['False NoSignIn', 'True Serving'],
    );
    assert.deepEqual(kindsOf(fixture), []);
  }
});

test('a failing pod and an old image are reported, and the cluster stays ready', async () => {
  const fixture = await started({ image: 'caudal:0', console: {} });
  assert.equal(fixture.condition('ConsoleReady'), 'False Starting');
  const crashed = (message: string): NonNullable<Pod['status']> => ({
    containerStatuses: [
      {
        name: 'console',
        state: { waiting: { reason: 'CrashLoopBackOff' } },
        lastState: { terminated: { exitCode: 2, message } },
      },
    ],
  });
  assert.match(
    await withPod(fixture, crashed("caudal: unknown command 'console'\n")),
    /^False ImageTooOld: The image caudal:0 /,
  );
  assert.match(
    await withPod(fixture, crashed('caudal: no such file\n')),
    /^False PodFailing: .*no such file\.$/,
  );
  fixture.kubernetes.edit<ConsoleDeployment>(deployments, consoleKey, (deployment) => ({
    ...deployment,
    status: { conditions: [{ type: 'Progressing', status: 'False', reason: 'ProgressDeadlineExceeded' }] },
  }));
  assert.match(await withPod(fixture, {}), /^False PodFailing: .*in time/);
});

test('foreign objects with the name of the console are neither changed nor deleted', async () => {
  for (const type of [deployments, services, ingresses]) {
    const fixture = new ClusterFixture();
    const { apiVersion, kind } = type;
    const foreign = fixture.kubernetes.create<KubeObject>(type, { apiVersion, kind, metadata: consoleKey });
    fixture.create({ console: { ingress } });
    await fixture.settle();
    assert.deepEqual(
      [fixture.condition('ConsoleReady'), fixture.condition('Ready')],
      ['False NameTaken', 'True Serving'],
    );
    assert.ok(!kindsOf(fixture).includes('Ingress'));
    await change(fixture, { console: undefined });
    assert.deepEqual(fixture.kubernetes.find(type, consoleKey), foreign);
  }
});

test('the Ingress passes the largest request, the route gets its timeout, and the pod its proxies', async () => {
  const bodySize = 'nginx.ingress.kubernetes.io/proxy-body-size';
  const fixture = await started({ console: { ingress } });
  const annotation = (): string | undefined =>
    fixture.kubernetes.find(ingresses, consoleKey)!.metadata.annotations?.[bodySize];
  assert.equal(annotation(), `${produceBodyBytesMax / 2 ** 20}m`);
  assert.equal(variablesOf(fixture)['CAUDAL_CONSOLE_TRUSTED_PROXIES'], undefined);
  await change(fixture, { console: { ingress: { ...ingress, annotations: { [bodySize]: '2m' } } } });
  assert.equal(annotation(), '2m');
  const timeouts = (): unknown =>
    fixture.kubernetes.find<KubeObject & { spec: { rules: { timeouts?: unknown }[] } }>(
      httpRoutes,
      consoleKey,
    )!.spec.rules[0]!.timeouts;
  await change(fixture, { console: { httpRoute } });
  assert.equal(timeouts(), undefined);
  const trustedProxies = ['10.0.0.0/8', 'fd00::1'];
  await change(fixture, { console: { httpRoute: { ...httpRoute, requestTimeout: '0s' }, trustedProxies } });
  assert.deepEqual(timeouts(), { request: '0s' });
  assert.equal(variablesOf(fixture)['CAUDAL_CONSOLE_TRUSTED_PROXIES'], '10.0.0.0/8,fd00::1');
});

test('a route that the Gateway rejects, and a cluster without the Gateway API, get a condition', async () => {
  const fixture = await started({ console: { httpRoute } });
  const conditions = [{ type: 'Accepted', status: 'False', message: 'No listener allows this namespace' }];
  fixture.kubernetes.edit(httpRoutes, consoleKey, (route) => ({
    ...route,
    status: { parents: [{ conditions }] },
  }));
  assert.match(await withPod(fixture, ready), /^False RouteNotAccepted: .*this namespace\.$/);
  fixture.kubernetes.removeKind(httpRoutes);
  assert.match(await withPod(fixture, ready), /^False NoGatewayApi/);
  await change(fixture, { console: undefined });
  assert.deepEqual([kindsOf(fixture), fixture.message('ConsoleReady')], [[], '']);
});

test('a removal that Kubernetes fails is reported, and completed later', async () => {
  const fixture = await started({ console: { ingress } });
  fixture.kubernetes.intercept = ({ verb, type }) => {
    if (verb === 'get' && type === ingresses) throw new KubeError(503, '', 'not now');
  };
  await fixture.run(90);
  await change(fixture, { console: undefined });
  assert.deepEqual(
    [fixture.condition('ConsoleReady'), fixture.condition('Ready')],
    ['False RequestFailed', 'True Serving'],
  );
  fixture.kubernetes.remove(deployments, consoleKey);
  fixture.kubernetes.intercept = undefined;
  await fixture.run(30);
  assert.deepEqual(kindsOf(fixture), []);
});

test('a paused cluster keeps its console, and a stopped one stops it', async () => {
  const fixture = await started({ console: {} });
  await change(fixture, { paused: true, console: undefined });
  assert.deepEqual(kindsOf(fixture), ['Deployment', 'Service']);
  fixture.edit(() => ({ paused: false, console: {}, replicas: 0 }));
  await fixture.run(12);
  assert.equal(deploymentOf(fixture).spec.replicas, 1, 'the brokers still serve');
  await fixture.run(30);
  assert.deepEqual(
    [deploymentOf(fixture).spec.replicas, fixture.condition('ConsoleReady')],
    [0, 'False Stopped'],
  );
});
