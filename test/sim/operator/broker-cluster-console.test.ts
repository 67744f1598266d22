// `spec.console` on Kubernetes in memory. The tests create the pods of the Deployment themselves.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { parseJavaProperties } from '../../../common/os/java-properties.ts';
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
import { ClusterWorld, key, type Spec, started } from './cluster-world.ts';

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

const deploymentOf = (world: ClusterWorld): ConsoleDeployment =>
  world.kubernetes.find<ConsoleDeployment>(deployments, consoleKey)!;
const podSpecOf = (world: ClusterWorld): PodSpec =>
  deploymentOf(world).spec.template.spec as unknown as PodSpec;
const variablesOf = (world: ClusterWorld): Record<string, string | undefined> =>
  Object.fromEntries(podSpecOf(world).containers[0]!.env!.map(({ name, value }) => [name, value]));
const kindsOf = (world: ClusterWorld): string[] =>
  world.kubernetes
    .all()
    .filter(isOfConsole)
    .map(({ kind }) => kind)
    .toSorted();

async function change(world: ClusterWorld, spec: { readonly [K in keyof Spec]?: Spec[K] | undefined }) {
  world.edit(() => spec as Partial<Spec>);
  await world.run(90);
}

/** Shows the controller a pod of the current template for a moment. Returns the condition. */
async function withPod(world: ClusterWorld, status: NonNullable<Pod['status']>): Promise<string> {
  const podKey = { ...key, name: 'orders-console-abc' };
  const metadata = { ...deploymentOf(world).spec.template.metadata, ...podKey };
  world.kubernetes.create<Pod>(pods, { apiVersion: 'v1', kind: 'Pod', metadata, status });
  await world.driver.elapse(90_000);
  const condition = `${world.condition('ConsoleReady')}: ${world.message('ConsoleReady')}`;
  assert.equal(world.condition('Ready'), 'True Serving');
  world.kubernetes.remove(pods, podKey, { gracePeriodSeconds: 0 });
  return condition;
}

test('a console comes and goes without a restart of a broker, and leaves nothing behind', async () => {
  const world = await started({ replicas: 3 });
  const before = world.kubernetes.all().length;
  await change(world, {
    console: { ingress, pathPrefix: '/kafka', networkPolicyPeers: [{ podSelector: {} }] },
  });
  assert.deepEqual(kindsOf(world), ['Deployment', 'Ingress', 'NetworkPolicy', 'Service']);
  assert.deepEqual(world.cluster.status?.console, {
    url: 'http://orders-console.a.svc:8080/kafka/',
    publicUrl: 'https://tools.example.com/kafka/',
  });
  assert.equal(await withPod(world, ready), 'True Serving: Open https://tools.example.com/kafka/');
  await world.run(90);
  const writes = world.kubernetes.writes.length;
  await world.run(600);
  assert.deepEqual(world.kubernetes.writes.slice(writes), []);
  await change(world, { console: { httpRoute } });
  assert.deepEqual(kindsOf(world), ['Deployment', 'HTTPRoute', 'Service']);
  await change(world, { console: undefined });
  assert.equal(world.kubernetes.all().length, before);
  assert.deepEqual([world.cluster.status?.console, world.message('ConsoleReady')], [undefined, '']);
  assert.equal(world.brokers.starts, 3);
  await world.assertSteady();
});

test('no selector of the brokers matches the pod, and the network policy lets it reach its listener', async () => {
  const networkPolicyPeers = [{ podSelector: { matchLabels: { team: 'shop' } } }];
  const template = { metadata: { labels: { 'app.kubernetes.io/component': 'broker' } } };
  const world = await started({ listeners: [{ ...open, networkPolicyPeers }], console: { template } });
  const { labels } = deploymentOf(world).spec.template.metadata;
  const matches = (selector: object = {}): boolean =>
    Object.entries(selector).every(([name, value]) => labels[name] === value);
  const selecting = world.kubernetes.all<Service>(services).filter(({ spec }) => matches(spec.selector));
  assert.deepEqual(
    selecting.map(({ metadata }) => metadata.name),
    [consoleKey.name],
  );
  assert.ok(
    !matches(world.kubernetes.find<PodDisruptionBudget>(disruptionBudgets, key)!.spec.selector.matchLabels),
  );
  const { spec } = world.kubernetes.find<NetworkPolicy>(networkPolicies, key)!;
  assert.ok(!matches(spec.podSelector.matchLabels));
  assert.deepEqual(spec.ingress.at(-1), {
    ports: [{ port: 9092, protocol: 'TCP' }],
    from: [{ podSelector: deploymentOf(world).spec.selector }],
  });
  const own = world.kubernetes.find<NetworkPolicy>(networkPolicies, consoleKey)!;
  assert.deepEqual(own.spec.ingress, [{ from: networkPolicyPeers }]);
});

test('allowWrites allows or forbids changes; without it, the console decides by the listener', async () => {
  const world = await started({ console: {} });
  const toggles = (): unknown[] =>
    ['ALLOW_WRITES', 'READ_ONLY'].map((name) => variablesOf(world)[`CAUDAL_CONSOLE_${name}`]);
  assert.deepEqual(toggles(), [undefined, undefined]);
  assert.match(await withPod(world, ready), /-n a port-forward service\/orders-console 8080/);
  await change(world, { console: { allowWrites: true } });
  assert.deepEqual(toggles(), ['true', undefined]);
  await change(world, { console: { allowWrites: false } });
  assert.deepEqual(toggles(), [undefined, 'true']);
});

test('on a secured cluster the console prefers the listener with passwords, trusts the authority, and gets no Secret', async () => {
  const world = await started({ listeners: [open, withCertificates, withPasswords], console: {} });
  const { metadata, spec } = deploymentOf(world).spec.template;
  assert.equal(variablesOf(world)['CAUDAL_BOOTSTRAP_SERVERS'], 'orders-bootstrap.a.svc:9093');
  assert.deepEqual(parseJavaProperties(metadata.annotations['caudal.dev/client-properties']!), {
    'security.protocol': 'SASL_SSL',
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.certificates': world.cluster.status?.security?.trustedCertificates,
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
    const world = await started(spec);
    assert.deepEqual(
      [world.condition('ConsoleReady'), world.condition('Ready')],
      ['False NoSignIn', 'True Serving'],
    );
    assert.deepEqual(kindsOf(world), []);
  }
});

test('a failing pod and an old image are reported, and the cluster stays ready', async () => {
  const world = await started({ image: 'caudal:0', console: {} });
  assert.equal(world.condition('ConsoleReady'), 'False Starting');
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
    await withPod(world, crashed("caudal: unknown command 'console'\n")),
    /^False ImageTooOld: The image caudal:0 /,
  );
  assert.match(
    await withPod(world, crashed('caudal: no such file\n')),
    /^False PodFailing: .*no such file\.$/,
  );
});

test('foreign objects with the name of the console are neither changed nor deleted', async () => {
  for (const type of [deployments, services, ingresses]) {
    const world = new ClusterWorld();
    const { apiVersion, kind } = type;
    const foreign = world.kubernetes.create<KubeObject>(type, { apiVersion, kind, metadata: consoleKey });
    world.create({ console: { ingress } });
    await world.settle();
    assert.deepEqual(
      [world.condition('ConsoleReady'), world.condition('Ready')],
      ['False NameTaken', 'True Serving'],
    );
    assert.ok(!kindsOf(world).includes('Ingress'));
    await change(world, { console: undefined });
    assert.deepEqual(world.kubernetes.find(type, consoleKey), foreign);
  }
});

test('the Ingress passes the largest request, the route gets its timeout, and the pod its proxies', async () => {
  const bodySize = 'nginx.ingress.kubernetes.io/proxy-body-size';
  const world = await started({ console: { ingress } });
  const annotation = (): string | undefined =>
    world.kubernetes.find(ingresses, consoleKey)!.metadata.annotations?.[bodySize];
  assert.equal(annotation(), `${produceBodyBytesMax / 2 ** 20}m`);
  assert.equal(variablesOf(world)['CAUDAL_CONSOLE_TRUSTED_PROXIES'], undefined);
  await change(world, { console: { ingress: { ...ingress, annotations: { [bodySize]: '2m' } } } });
  assert.equal(annotation(), '2m');
  const timeouts = (): unknown =>
    world.kubernetes.find<KubeObject & { spec: { rules: { timeouts?: unknown }[] } }>(httpRoutes, consoleKey)!
      .spec.rules[0]!.timeouts;
  await change(world, { console: { httpRoute } });
  assert.equal(timeouts(), undefined);
  const trustedProxies = ['10.0.0.0/8', 'fd00::1'];
  await change(world, { console: { httpRoute: { ...httpRoute, requestTimeout: '0s' }, trustedProxies } });
  assert.deepEqual(timeouts(), { request: '0s' });
  assert.equal(variablesOf(world)['CAUDAL_CONSOLE_TRUSTED_PROXIES'], '10.0.0.0/8,fd00::1');
});

test('a route that the Gateway rejects, and a cluster without the Gateway API, get a condition', async () => {
  const world = await started({ console: { httpRoute } });
  const conditions = [{ type: 'Accepted', status: 'False', message: 'No listener allows this namespace' }];
  world.kubernetes.edit(httpRoutes, consoleKey, (route) => ({
    ...route,
    status: { parents: [{ conditions }] },
  }));
  assert.match(await withPod(world, ready), /^False RouteNotAccepted: .*this namespace\.$/);
  world.kubernetes.removeKind(httpRoutes);
  assert.match(await withPod(world, ready), /^False NoGatewayApi/);
  await change(world, { console: undefined });
  assert.deepEqual([kindsOf(world), world.message('ConsoleReady')], [[], '']);
});

test('a removal that Kubernetes fails is reported, and completed later', async () => {
  const world = await started({ console: { ingress } });
  world.kubernetes.intercept = ({ verb, type }) => {
    if (verb === 'get' && type === ingresses) throw new KubeError(503, '', 'not now');
  };
  await world.run(90);
  await change(world, { console: undefined });
  assert.deepEqual(
    [world.condition('ConsoleReady'), world.condition('Ready')],
    ['False RequestFailed', 'True Serving'],
  );
  world.kubernetes.remove(deployments, consoleKey);
  world.kubernetes.intercept = undefined;
  await world.run(30);
  assert.deepEqual(kindsOf(world), []);
});

test('a paused cluster keeps its console, and a stopped one stops it', async () => {
  const world = await started({ console: {} });
  await change(world, { paused: true, console: undefined });
  assert.deepEqual(kindsOf(world), ['Deployment', 'Service']);
  await change(world, { paused: false, console: {}, replicas: 0 });
  assert.deepEqual(
    [deploymentOf(world).spec.replicas, world.condition('ConsoleReady')],
    [0, 'False Stopped'],
  );
});
