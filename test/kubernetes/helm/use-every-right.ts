/**
 * Runs a scenario for each right of the chart's accounts, on an API server with the plugin that protects owner references:
 * - a cluster that is configured, restarted, grown and restored
 * - topics and groups, from creation to deletion
 * - repeated Events, and workloads that are scaled
 * - both Jobs of the chart
 * The chart is installed for all namespaces, and with a shorter scenario for a given one. The operator and the broker are real
 * processes; the node is simulated. Some rights are removed for a while, to prove that they are needed.
 */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';

import {
  certificateDefinition,
  httpRouteDefinition,
  volumeSnapshotDefinition,
} from '../e2e/foreign-definitions.ts';
import { type AuditedRequest, readAuditLog } from '../../support/kubernetes/audit-log.ts';
import { type ApiServer, apiServer } from '../../support/kubernetes/api-server.ts';
import { kubectl } from '../../support/kubernetes/tools.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { Administrator } from '../operator/administrator.ts';
import { brokerAddress, BrokerProcesses } from '../operator/broker-processes.ts';
import { missingClass, NodeStandIn } from '../operator/node-stand-in.ts';
import { valuesPath } from './chart.ts';
import { Installation, type InstallationOptions } from './installation.ts';
import type { Grant, Rule } from './rights.ts';
import { routeLife } from './route-life.ts';

/** The results of the scenario. */
export interface ScenarioResults {
  readonly grants: readonly Grant[];
  readonly requests: readonly AuditedRequest[];
  /** Requests during the time without the rights in `taken`. */
  readonly withoutRights: readonly AuditedRequest[];
  readonly taken: readonly string[];
  /** Output of the Job before the uninstall, by namespace. */
  readonly releases: Readonly<Record<string, string>>;
  /** The notes that helm would print for another installation, by namespace. */
  readonly notes: Readonly<Record<string, string>>;
  /** Duration of each part in milliseconds. */
  readonly tookMs: Readonly<Record<string, number>>;
}

const waitFlag = '--timeout=60s';
const apiVersion = 'caudal.dev/v1alpha1';
const finalizers = ['caudal.dev/protection'];
const clusterRef = { name: 'main' };
const ownerGuard = 'OwnerReferencesPermissionEnforcement';

const inside = { name: 'internal', type: 'Internal', port: 9092 };
const twoListeners = [inside, { name: 'nodes', type: 'NodePort', port: 9094 }];

const topic = (name: string, spec: object = {}, metadata: object = {}): object => ({
  apiVersion,
  kind: 'Topic',
  metadata: { name, ...metadata },
  spec: { clusterRef, ...spec },
});

const group = (name: string, spec: object = {}, metadata: object = {}): object => ({
  apiVersion,
  kind: 'ConsumerGroup',
  metadata: { name, ...metadata },
  spec: { clusterRef, ...spec },
});

const user = (name: string, metadata: object = {}): object => ({
  apiVersion,
  kind: 'User',
  metadata: { name, ...metadata },
  spec: { clusterRef },
});

const schema = (name: string, metadata: object = {}): object => ({
  apiVersion,
  kind: 'Schema',
  metadata: { name, ...metadata },
  spec: { clusterRef, text: '"string"', deletionPolicy: 'Delete' },
});

const mirror = (name: string, metadata: object = {}): object => ({
  apiVersion,
  kind: 'Mirror',
  metadata: { name, ...metadata },
  spec: {
    clusterRef: { name: 'nowhere' },
    source: { bootstrapServers: '127.0.0.1:1' },
    deletionPolicy: 'Delete',
  },
});

/** A workload of a user, with 0 replicas. */
function workload(kind: 'Deployment' | 'StatefulSet', name: string): object {
  const labels = { app: name };
  const containers = [{ name: 'reader', image: 'none.invalid/reader' }];
  const template = { metadata: { labels }, spec: { containers } };
  const spec = { replicas: 0, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec };
}

const scaled = (kind: string, name: string): object => ({
  scale: { targetRef: { kind, name }, minReplicas: 1, maxReplicas: 2, lagPerReplica: 100 },
});

class Scenario {
  readonly #server: ApiServer;

  constructor(server: ApiServer) {
    this.#server = server;
  }

  async requests(): Promise<readonly AuditedRequest[]> {
    return readAuditLog(this.#server.auditLog);
  }

  /** Waits until an account has sent such a request and got such a response. Ignores the first `skip` requests. */
  async asked(
    [verb, resource, name]: readonly [string, string, string?],
    { code, skip = 0 }: { readonly code?: number; readonly skip?: number } = {},
  ): Promise<void> {
    const deadline = performance.now() + patienceMs;
    const fits = (request: AuditedRequest): boolean =>
      request.verbs.includes(verb) &&
      request.resource === resource &&
      (name === undefined || request.name === name) &&
      (code === undefined ? request.code !== 403 : request.code === code);
    while (!(await this.requests()).slice(skip).some(fits)) {
      assert.ok(performance.now() < deadline, `no request to ${verb} ${resource} ${name ?? ''}`);
      await sleep(250);
    }
  }

  /** Starts the operator, and waits until everything that the chart created is ready. */
  async begin(installation: Installation): Promise<void> {
    await installation.startOperator();
    await this.ready(installation, 'brokercluster/main', 'topic/orders', 'topic/audit');
  }

  async ready(installation: Installation, ...objects: readonly string[]): Promise<void> {
    for (const object of objects) await installation.ask('wait', '--for=condition=Ready', object, waitFlag);
  }

  /** Changes a dynamic setting, then a read-only one while a listener is removed, then the size of the volume. */
  async clusterLife(installation: Installation): Promise<void> {
    const retention = { 'log.retention.hours': 48, 'log.retention.ms': 2_000_000 };
    await installation.upgrade({ 'cluster.spec.config': retention });
    await this.asked(['patch', 'pods']);
    await installation.upgrade({
      'cluster.spec.config': { ...retention, 'num.partitions': 3 },
      'cluster.spec.listeners': [inside],
    });
    await this.asked(['delete', 'pods']);
    await this.asked(['delete', 'services']);
    await this.asked(['delete', 'configmaps']);
    await installation.upgrade({ 'cluster.spec.storage.size': '30Gi' });
    await this.asked(['patch', 'persistentvolumeclaims']);
    await this.asked(['delete', 'statefulsets']);
    await this.ready(installation, 'brokercluster/main');
  }

  /** Corrects a storage class that does not exist: the claim without a volume is recreated. */
  async misplacedVolume(installation: Installation): Promise<void> {
    const metadata = { name: 'misplaced' };
    const spec = { storage: { className: missingClass } };
    await installation.apply({ apiVersion, kind: 'BrokerCluster', metadata, spec });
    const created = '--for=jsonpath={.status.phase}=Pending';
    await installation.ask('wait', '--for=create', 'pvc/data-misplaced-1-0', waitFlag);
    await installation.ask('wait', created, 'pvc/data-misplaced-1-0', waitFlag);
    await installation.patch('brokercluster/misplaced', { spec: { storage: { className: 'standard' } } });
    await this.ready(installation, 'brokercluster/misplaced');
    await this.asked(['delete', 'persistentvolumeclaims']);
    await this.#backupAndRestore(installation);
    await installation.ask('delete', 'brokercluster/misplaced', waitFlag);
  }

  /** A cluster asks cert-manager for a certificate, and withdraws the request. It needs no broker for that. */
  async certificateLife(installation: Installation): Promise<void> {
    const definition = await certificateDefinition();
    await installation.ask('create', '-f', definition);
    await installation.ask('wait', '--for=condition=Established', '-f', definition, waitFlag);
    const spec = {
      replicas: 0,
      listeners: [{ ...inside, tls: true }],
      security: { issuerRef: { name: 'company' } },
    };
    await installation.apply({ apiVersion, kind: 'BrokerCluster', metadata: { name: 'issued' }, spec });
    await this.asked(['create', 'secrets', 'issued-broker-certificates']);
    await installation.patch('brokercluster/issued', { spec: { security: null } });
    await this.asked(['delete', 'certificates']);
    await installation.ask('delete', 'brokercluster/issued', waitFlag);
  }

  /** A console gets an Ingress, then an HTTPRoute, and is removed. It needs no broker for that. */
  async consoleLife(installation: Installation): Promise<void> {
    const definition = await httpRouteDefinition();
    await installation.ask('create', '-f', definition);
    await installation.ask('wait', '--for=condition=Established', '-f', definition, waitFlag);
    const host = 'tools.example.com';
    const spec = { replicas: 0, console: { ingress: { host } } };
    await installation.apply({ apiVersion, kind: 'BrokerCluster', metadata: { name: 'viewed' }, spec });
    await this.asked(['create', 'ingresses']);
    const httpRoute = {
      host,
      requestTimeout: '0s',
      parentRef: { name: 'public', namespace: 'gateways', sectionName: 'https' },
    };
    await installation.patch('brokercluster/viewed', { spec: { console: { ingress: null, httpRoute } } });
    await this.asked(['create', 'httproutes'], { code: 201 });
    await installation.patch('brokercluster/viewed', { spec: { console: null } });
    await this.asked(['delete', 'deployments', 'viewed-console']);
    await installation.ask('delete', 'brokercluster/viewed', waitFlag);
  }

  /** A pool shows in its status that its cluster does not exist. */
  async poolWithoutCluster(installation: Installation): Promise<void> {
    const spec = { clusterRef: { name: 'nowhere' } };
    await installation.apply({ apiVersion, kind: 'BrokerPool', metadata: { name: 'lost' }, spec });
    await this.asked(['patch', 'brokerpools/status', 'lost']);
    await installation.ask('delete', 'brokerpool/lost', waitFlag);
  }

  /** A backup is taken, and a new cluster gets its volume from it. The cluster `misplaced` must serve. */
  async #backupAndRestore(installation: Installation): Promise<void> {
    const metadata = { name: 'misplaced' };
    const definition = await volumeSnapshotDefinition();
    await installation.ask('create', '-f', definition);
    await installation.ask('wait', '--for=condition=Established', '-f', definition, waitFlag);
    await installation.apply({ apiVersion, kind: 'BrokerBackup', metadata, spec: { clusterRef: metadata } });
    await this.asked(['create', 'volumesnapshots']);
    const snapshot = (await installation.ask('get', 'volumesnapshots', '-o', 'name')).trim();
    const taken = JSON.stringify({ status: { readyToUse: true, creationTime: '2026-01-01T00:00:00Z' } });
    await installation.ask('patch', snapshot, '--subresource=status', '--type=merge', '--patch', taken);
    await this.ready(installation, 'brokerbackup/misplaced');
    await installation.patch('brokerbackup/misplaced', { spec: { withinSeconds: 20 } });
    await this.asked(['get', 'volumesnapshots']);
    // The new cluster must adopt all objects that are left.
    await installation.ask('delete', 'brokercluster/misplaced', '--cascade=orphan', waitFlag);
    await installation.ask(
      'delete',
      'statefulset/misplaced-1',
      'pvc/data-misplaced-1-0',
      '--ignore-not-found',
      waitFlag,
    );
    await installation.apply({
      apiVersion,
      kind: 'BrokerCluster',
      metadata,
      spec: { restoreFrom: 'misplaced' },
    });
    await this.asked(['create', 'persistentvolumeclaims']);
  }

  /** Finalizers are added and removed, for Topics with and without a cluster. */
  async topicLife(installation: Installation): Promise<void> {
    await installation.apply(topic('short', { partitions: 2, deletionPolicy: 'Delete' }));
    await this.ready(installation, 'topic/short');
    await installation.ask('delete', 'topic/short', waitFlag);
    const lost = { clusterRef: { name: 'nowhere' } };
    await installation.apply(
      topic('lost', { ...lost, deletionPolicy: 'Delete' }, { finalizers }),
      group('lost', lost, { finalizers }),
    );
    await installation.ask('delete', 'topic/lost', 'consumergroup/lost', waitFlag);
    await this.asked(['get', 'brokerclusters', 'nowhere']);
  }

  /** The operator reads a deleted Schema once more, because its deletion policy may have changed. It needs no registry for that. */
  async schemaLife(installation: Installation): Promise<void> {
    await installation.apply(schema('short'));
    await installation.ask('wait', '--for=jsonpath={.status.observedGeneration}=1', 'schema/short', waitFlag);
    await installation.ask('delete', 'schema/short', waitFlag);
    await this.asked(['get', 'schemas', 'short']);
  }

  /** A deleted Mirror is read once more too. */
  async mirrorLife(installation: Installation): Promise<void> {
    await installation.apply(mirror('short'));
    await installation.ask('wait', '--for=jsonpath={.status.observedGeneration}=1', 'mirror/short', waitFlag);
    await installation.ask('delete', 'mirror/short', waitFlag);
    await this.asked(['get', 'mirrors', 'short']);
  }

  /** A User with a principal disappears without a finalizer. The operator makes sure that it is gone before it revokes it. */
  async vanishingUser(installation: Installation): Promise<void> {
    await installation.apply({ ...user('lost'), spec: { clusterRef: { name: 'nowhere' } } });
    const claim = JSON.stringify({ status: { principal: 'User:lost' } });
    await installation.ask('patch', 'user/lost', '--subresource=status', '--type=merge', '--patch', claim);
    await installation.patch('user/lost', { spec: { listener: 'other' } });
    await installation.ask('wait', '--for=jsonpath={.status.observedGeneration}=2', 'user/lost', waitFlag);
    await installation.ask('delete', 'user/lost', waitFlag);
    await this.asked(['get', 'users', 'lost']);
  }

  /** Groups that scale their workloads, and a group with repeated rebalance requests, whose Events become a series. */
  async groupLife(installation: Installation): Promise<void> {
    await installation.apply(
      workload('Deployment', 'reader'),
      workload('StatefulSet', 'keeper'),
      group('reader', scaled('Deployment', 'reader')),
      group('keeper', scaled('StatefulSet', 'keeper')),
      group('idle', { deletionPolicy: 'Delete' }),
    );
    await this.asked(['patch', 'deployments/scale', 'reader']);
    await this.asked(['patch', 'statefulsets/scale', 'keeper']);
    for (const rebalanceRequest of ['once', 'twice', 'once']) {
      await installation.patch('consumergroup/idle', { spec: { rebalanceRequest } });
      const done = `--for=jsonpath={.status.rebalanceRequest}=${rebalanceRequest}`;
      await installation.ask('wait', done, 'consumergroup/idle', waitFlag);
    }
    await this.asked(['patch', 'events']);
    await installation.ask('delete', 'consumergroup/idle', waitFlag);
  }

  /**
   * A Topic that is deleted without an operator remains the owner in the broker. The next operator checks whether it still exists. It also
   * deletes the network policy of the cluster, because the chart no longer wants any.
   */
  async changeOfOperators(installation: Installation): Promise<void> {
    await installation.apply(topic('left', { topicName: 'shared' }));
    await this.ready(installation, 'topic/left');
    await installation.stopOperator();
    await installation.patch('topic/left', { metadata: { finalizers: null } });
    await installation.upgrade({ 'networkPolicy.enabled': false });
    await installation.ask('delete', 'topic/left', waitFlag);
    // Also deletes the lease of the chart. An operator without a lease creates one.
    await installation.ask('delete', 'lease', '--all', waitFlag);
    await installation.startOperator();
    await this.asked(['delete', 'networkpolicies']);
    await installation.apply(topic('heir', { topicName: 'shared', adoption: 'Adopt' }));
    await this.ready(installation, 'topic/heir');
    await this.asked(['get', 'topics', 'left']);
  }

  /** Topics and groups of the release are deleted by their policy. Those of users stay, without a finalizer. */
  async release(installation: Installation): Promise<string> {
    const labels = { 'app.kubernetes.io/instance': 'caudal', 'app.kubernetes.io/managed-by': 'Helm' };
    await installation.apply(
      group('brought', {}, { labels, finalizers }),
      user('brought', { labels, finalizers }),
      user('users', { finalizers }),
      schema('brought', { labels, finalizers }),
      schema('users', { finalizers }),
      mirror('brought', { labels, finalizers }),
      mirror('users', { finalizers }),
      group('users', { deletionPolicy: 'Delete' }, { finalizers }),
      topic('users', { deletionPolicy: 'Delete' }, { finalizers }),
    );
    await installation.ask('wait', '--for=jsonpath={.status.principal}', 'user/brought', waitFlag);
    await installation.upgrade({ logLevel: 'debug' });
    const [said] = await Promise.all([installation.runHook('release'), this.#whenScaledDown(installation)]);
    return said;
  }

  /** Stops the process of the operator when its Deployment is scaled to 0. */
  async #whenScaledDown(installation: Installation): Promise<void> {
    const none = '--for=jsonpath={.spec.replicas}=0';
    await installation.ask('wait', none, 'deployment/caudal', waitFlag);
    await installation.stopOperator();
  }

  /** Removes a right that no request uses directly, and an ordinary one. Each causes an error where it is needed. Returns both. */
  async takeAway(installation: Installation): Promise<string[]> {
    const skip = (await this.requests()).length;
    const role = 'role/caudal-watched';
    const { rules } = JSON.parse(await installation.ask('get', role, '-o', 'json')) as { rules: Rule[] };
    const without = (resource: string): Rule[] =>
      rules.map((rule) => ({
        ...rule,
        resources: rule.resources.filter((each) => each !== resource),
      }));
    await installation.patch(role, { rules: withoutEmpty(without('topics/status')) });
    await installation.apply(topic('mute'));
    await this.asked(['patch', 'topics/status', 'mute'], { code: 403, skip });
    await installation.patch(role, { rules: withoutEmpty(without('brokerclusters/finalizers')) });
    await installation.patch('brokercluster/main', { spec: { config: { 'num.partitions': 4 } } });
    await this.asked(['patch', 'configmaps'], { code: 403, skip });
    await installation.patch(role, { rules });
    await this.ready(installation, 'topic/mute', 'brokercluster/main');
    await installation.ask('delete', 'topic/mute', waitFlag);
    return ['caudal: patch topics/status.caudal.dev', 'caudal: update brokerclusters/finalizers.caudal.dev'];
  }
}

const withoutEmpty = (rules: readonly Rule[]): Rule[] =>
  rules.filter(({ resources }) => resources.length > 0);

export async function useEveryRight(): Promise<ScenarioResults> {
  const folder = await temporaryFolder('rights');
  const server = await apiServer({ audit: true, admissionPlugins: [ownerGuard] });
  const administrator = new Administrator(server);
  const brokers = await BrokerProcesses.create();
  const node = new NodeStandIn(administrator, brokers, brokerAddress);
  await node.start();
  try {
    return await runScenario(server, { folder, environment: brokers.environment });
  } catch (error) {
    process.stderr.write(`${node.refusals.slice(-5).join('\n')}\n`);
    throw error;
  } finally {
    await node.stop();
    await brokers.remove();
    administrator.close();
    await server.stop();
    await removeFolder(folder);
  }
}

async function runScenario(
  server: ApiServer,
  options: Pick<InstallationOptions, 'folder' | 'environment'>,
): Promise<ScenarioResults> {
  const scenario = new Scenario(server);
  const tookMs: Record<string, number> = {};
  const releases: Record<string, string> = {};
  const notes: Record<string, string> = {};
  const removals: Promise<unknown>[] = [];
  const grants: Grant[] = [];
  let withoutRights: readonly AuditedRequest[] = [];
  let taken: string[] = [];
  for (const [namespace, scope] of [
    ['everywhere', ['--set-json', `cluster.spec.listeners=${JSON.stringify(twoListeners)}`]],
    ['confined', ['--set', 'watchNamespaces={confined}']],
  ] as const) {
    const installation = new Installation(server, { ...options, namespace, values: valuesFor(scope) });
    const began = performance.now();
    const timed = async <T>(what: string, act: Promise<T>): Promise<T> => {
      const start = performance.now();
      const answer = await act;
      tookMs[`${namespace}: ${what}`] = Math.round(performance.now() - start);
      return answer;
    };
    try {
      await kubectl(server.kubeconfig, ['create', 'namespace', namespace]);
      // Helm does not update existing definitions, so a Job does it.
      assert.match(await timed('crds', installation.runHook('crds')), /topics\.caudal\.dev is installed/);
      await timed('install', installation.install());
      await timed('begin', scenario.begin(installation));
      notes[namespace] = await installation.notesOfAnother();
      if (namespace === 'everywhere') {
        await timed('cluster', scenario.clusterLife(installation));
        await timed('volume', scenario.misplacedVolume(installation));
        await timed('certificate', scenario.certificateLife(installation));
        await timed('console', scenario.consoleLife(installation));
        await timed('routes', routeLife(installation));
        await timed('pool', scenario.poolWithoutCluster(installation));
        await timed('topics', scenario.topicLife(installation));
        await timed('user', scenario.vanishingUser(installation));
        await timed('schema', scenario.schemaLife(installation));
        await timed('mirror', scenario.mirrorLife(installation));
        await timed('groups', scenario.groupLife(installation));
        await timed('change', scenario.changeOfOperators(installation));
      }
      if (namespace === 'confined') {
        const { length } = await scenario.requests();
        taken = await timed('take away', scenario.takeAway(installation));
        withoutRights = (await scenario.requests()).slice(length);
      }
      releases[namespace] = await timed('release', scenario.release(installation));
      grants.push(...(await installation.grants()));
      await installation.uninstall();
      await installation.ask('delete', 'namespace', namespace, '--wait=false');
      removals.push(
        timed('removal', installation.ask('wait', '--for=delete', `namespace/${namespace}`, waitFlag)),
      );
    } catch (error) {
      process.stderr.write(`${installation.log.slice(-4000)}\n`);
      throw error;
    } finally {
      tookMs[namespace] = Math.round(performance.now() - began);
    }
  }
  await Promise.all(removals);
  const others = new Set(withoutRights.map(({ id }) => id));
  const requests = (await scenario.requests()).filter(({ id }) => !others.has(id));
  assert.match((await kubectl(server.kubeconfig, ['get', 'crds', '-o', 'name'])).stdout.toString(), /topics/);
  return { grants, requests, withoutRights, taken, releases, notes, tookMs };
}

const valuesFor = (scope: readonly string[]): string[] => [
  '--values',
  valuesPath('cluster'),
  '--set',
  'topics.audit.deletionPolicy=Delete',
  '--set',
  'releaseFinalizers.timeoutSeconds=60',
  ...scope,
];
