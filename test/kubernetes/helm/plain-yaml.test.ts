// The chart as plain YAML on a real API server, without nodes: `helm template | kubectl apply` installs and upgrades, and no Job of
// it uninstalls. The test takes the place of the kubelet: it runs the command of each Job, with the variables that the Job asks for.
// No operator runs. install.long.test.ts has the uninstall with an operator, and the rights of the Jobs.

import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';

import { finalizer } from '../../../operator/api/v1alpha1/group.ts';
import type { KubeObject, ResourceType } from '../../../operator/runtime/kubernetes.ts';
import { deployments, topics } from '../../../operator/runtime/resources.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { type ApiServer, apiServer } from '../../support/kubernetes/api-server.ts';
import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { helm, kubectl } from '../../support/kubernetes/tools.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun } from '../../support/process.ts';
import { until } from '../../support/until.ts';
import { Administrator } from '../operator/administrator.ts';
import { chartFolder, withHooks } from './chart.ts';

const skip = await skipWithoutApiServer();

const namespace = 'default';
const jobs: ResourceType = { apiVersion: 'batch/v1', kind: 'Job', plural: 'jobs', namespaced: true };
const pods: ResourceType = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };
const maps: ResourceType = { apiVersion: 'v1', kind: 'ConfigMap', plural: 'configmaps', namespaced: true };
const orders = { namespace, name: 'orders' };

const withTopic = ['--set', 'cluster.create=true,topics.orders.deletionPolicy=Delete'];

interface Variable {
  readonly name: string;
  readonly valueFrom: { readonly configMapKeyRef: { readonly name: string; readonly key: string } };
}

interface Container {
  readonly args: readonly string[];
  readonly env?: readonly Variable[];
}

interface Job extends KubeObject {
  readonly spec: { readonly template: { readonly spec: { readonly containers: readonly Container[] } } };
}

interface MapOfTexts extends KubeObject {
  readonly data: Readonly<Record<string, string>>;
}

interface Scaled extends KubeObject {
  readonly spec: { readonly replicas: number };
}

describe('the chart as plain YAML', { skip, timeout: 600_000 }, () => {
  let server: ApiServer;
  let administrator: Administrator;
  const finished = new Set<string | undefined>();

  before(async () => {
    server = await apiServer();
    administrator = new Administrator(server);
  });
  after(async () => {
    administrator.close();
    await server.stop();
  });

  const runHelm = async (...words: readonly string[]): Promise<string> =>
    (await helm(server.kubeconfig, [...words, '--namespace', namespace])).stdout.toString();
  const template = (...flags: readonly string[]): Promise<string> =>
    runHelm('template', 'caudal', chartFolder, '--kube-version=1.34.0', ...flags);
  const newJobs = async (): Promise<Job[]> =>
    (await administrator.list<Job>(jobs, namespace)).filter(({ metadata }) => !finished.has(metadata.uid));

  /** Returns the output of the Job. */
  async function runJob({ metadata, spec }: Job): Promise<string> {
    finished.add(metadata.uid);
    const container = spec.template.spec.containers[0]!;
    const env: Record<string, string> = { KUBECONFIG: server.kubeconfig };
    for (const { name, valueFrom } of container.env ?? []) {
      const { name: map, key } = valueFrom.configMapKeyRef;
      const value = (await administrator.find<MapOfTexts>(maps, { namespace, name: map }))?.data[key];
      if (value !== undefined) env[name] = value;
    }
    return (await mustRun(caudalCommand, container.args, { env, timeoutMs: patienceMs })).stdout.toString();
  }

  /** Returns the output of each Job that the YAML has created. */
  async function apply(input: string): Promise<string[]> {
    await kubectl(server.kubeconfig, ['apply', '-f', '-'], { input });
    const outputs: string[] = [];
    for (const job of await newJobs()) outputs.push(await runJob(job));
    return outputs;
  }

  async function assertInstalled(): Promise<void> {
    const topic = await administrator.find(topics, orders);
    assert.deepEqual(
      [topic?.metadata.finalizers, topic?.metadata.deletionTimestamp],
      [[finalizer], undefined],
    );
    const operator = await administrator.find<Scaled>(deployments, { namespace, name: 'caudal' });
    assert.equal(operator?.spec.replicas, 1);
  }

  test('an installation creates the definitions, and starts no other Job and no test', async () => {
    const outputs = await apply(await template());
    assert.equal(outputs.length, 1);
    assert.match(outputs[0]!, /topics\.caudal\.dev is installed/);
    const bare = (await administrator.list(pods, namespace)).filter(
      ({ metadata }) => !metadata.ownerReferences,
    );
    assert.deepEqual(bare, []);
  });

  test('a second apply starts no Job', async () => {
    assert.deepEqual(await apply(await template(...withTopic)), []);
    await administrator.patch(topics, orders, { patch: { metadata: { finalizers: [finalizer] } } });
  });

  test('an upgrade updates the definitions, and keeps the Topic and the operator', async () => {
    const outputs = await apply(await template(...withTopic, '--set', 'image.tag=next'));
    assert.equal(outputs.length, 1);
    assert.match(outputs[0]!, /topics\.caudal\.dev is installed/);
    await assertInstalled();
  });

  test('Argo CD, which names the kinds of the cluster, gets the hooks with their usual names', async () => {
    const text = await template(withHooks);
    const names = Array.from(text.matchAll(/^kind: Job\nmetadata:\n {2}name: (.+)$/gm), ([, name]) => name);
    assert.deepEqual(names, ['caudal-crds', 'caudal-pull-image', 'caudal-release']);
  });

  test('a release of Helm has the uninstall Job, which does nothing if kubectl creates it', async () => {
    const flags = ['--set', 'crds.upgrade=false', '--skip-crds'];
    const takeOver = ['--take-ownership', '--server-side=false'];
    await runHelm('install', 'caudal', chartFolder, ...withTopic, ...flags, ...takeOver);
    const hooks = await runHelm('get', 'hooks', 'caudal');
    assert.match(hooks, /name: caudal-test-operator/);
    const outputs = await apply(hooks);
    assert.deepEqual(outputs, ['nothing is changed: the hooks of the chart were applied as plain YAML\n']);
    await assertInstalled();
  });

  test('the same Job deletes the Topic and stops the operator if helm uninstall creates it', async () => {
    await kubectl(server.kubeconfig, ['delete', 'job/caudal-release', 'configmap/caudal-plain-yaml']);
    // A rollback must not leave that ConfigMap behind.
    await runHelm('rollback', 'caudal', '1');
    // The operator would remove it.
    await administrator.patch(topics, orders, { patch: { metadata: { finalizers: null } } });
    const [, output] = await Promise.all([runHelm('uninstall', 'caudal'), completeNextJob()]);
    assert.match(output, /Topic default\/orders is deleted by its policy\nthe operator .* is stopped/);
  });

  async function completeNextJob(): Promise<string> {
    await until('helm creates the Job', async () => (await newJobs()).length > 0);
    const job = (await newJobs())[0]!;
    const output = await runJob(job);
    const podOfJob = async (): Promise<KubeObject | undefined> =>
      (await administrator.list(pods, namespace)).find(
        ({ metadata }) => metadata.ownerReferences?.[0]?.uid === job.metadata.uid,
      );
    await until('the Job has a pod', async () => (await podOfJob()) !== undefined);
    const key = { namespace, name: (await podOfJob())!.metadata.name };
    await administrator.patch(pods, key, { part: 'status', patch: { status: { phase: 'Succeeded' } } });
    return output;
  }
});
