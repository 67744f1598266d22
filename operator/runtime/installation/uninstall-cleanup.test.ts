// Cleanup before an uninstall: resources of the release are deleted by their deletion policies, the operator is stopped, and all
// other resources stay but lose the finalizer. Also tests the installation of the definitions.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { systemClock } from '../../../common/os/clock.ts';
import type { Timers } from '../../../common/port/timers.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { MemoryKubernetes } from '../../../test/sim/operator/memory-kubernetes.ts';
import { finalizer, installationLabel } from '../../api/v1alpha1/group.ts';
import { TaskError, installDefinitions } from './definitions.ts';
import { cleanUpForUninstall, type UninstallDeps } from './uninstall-cleanup.ts';
import { installationsOf } from './installations.ts';
import { KubeError, keyOf, type KubeObject } from '../kubernetes.ts';
import { definitions, deployments, leases, topics } from '../resources.ts';

/** Timers that run 1000 times as fast. */
const quickTimers: Timers = {
  ...systemTimers,
  after: (delayMs, callback) => systemTimers.after(delayMs / 1000, callback),
};

const deployment = { namespace: 'streams', name: 'caudal' };
const lease = { namespace: 'streams', name: 'caudal-operator-caudal' };
const cleanup = { instance: 'caudal', deployment, lease, limitMs: 60_000 };

interface Fixture {
  readonly kubernetes: MemoryKubernetes;
  readonly lines: string[];
  readonly deps: UninstallDeps;
}

function fixture(): Fixture {
  const kubernetes = new MemoryKubernetes();
  const lines: string[] = [];
  const deps: UninstallDeps = {
    kubernetes,
    clock: systemClock,
    timers: quickTimers,
    list: (type) => Promise.resolve(kubernetes.all(type)),
    installations: () => Promise.resolve(installationsOf(kubernetes.all(leases))),
    say: (line) => lines.push(line),
  };
  return { kubernetes, lines, deps };
}

function topic(name: string, instance?: string): KubeObject {
  const labels = { 'app.kubernetes.io/instance': instance ?? '', 'app.kubernetes.io/managed-by': 'Helm' };
  return {
    apiVersion: topics.apiVersion,
    kind: 'Topic',
    metadata: {
      name,
      namespace: 'streams',
      finalizers: ['example.org/other', finalizer],
      ...(instance === undefined ? {} : { labels }),
    },
    spec: { clusterRef: { name: 'main' } },
  } as KubeObject;
}

const finalizersOf = ({ kubernetes }: Fixture): Record<string, readonly string[]> =>
  Object.fromEntries(
    kubernetes.all(topics).map(({ metadata }) => [metadata.name, metadata.finalizers ?? []]),
  );

/**
 * Simulates an operator that runs until its Deployment is scaled to 0. It puts its finalizer on every topic, and removes all
 * finalizers from deleted ones.
 */
function runOperator({ kubernetes }: Fixture): void {
  let replicas = 1;
  kubernetes.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: deployment,
    spec: { replicas },
    status: { replicas },
  } as KubeObject);
  kubernetes.onChange(({ type, after }) => {
    if (type === deployments && after !== undefined) {
      const { spec } = after as KubeObject & { readonly spec: { readonly replicas: number } };
      if (spec.replicas === replicas) return;
      replicas = spec.replicas;
      const { generation = 0 } = after.metadata;
      queueMicrotask(() =>
        kubernetes.edit(deployments, deployment, (object) => ({
          ...object,
          status: { replicas, observedGeneration: generation },
        })),
      );
    }
    if (type !== topics || after === undefined || replicas === 0) return;
    queueMicrotask(() => look(after));
  });
  const look = ({ metadata }: KubeObject): void => {
    const key = { namespace: metadata.namespace ?? '', name: metadata.name };
    const now = kubernetes.find<KubeObject>(topics, key);
    if (now === undefined || replicas === 0) return;
    const isDeleted = now.metadata.deletionTimestamp !== undefined;
    const wanted = isDeleted ? [] : ['example.org/other', finalizer];
    if ((now.metadata.finalizers ?? []).join() === wanted.join()) return;
    kubernetes.edit(topics, key, (object) => ({
      ...object,
      metadata: { ...object.metadata, finalizers: wanted },
    }));
  };
}

test('deletes topics of the release, and keeps others without the finalizer, which the running operator would restore', async () => {
  const here = fixture();
  runOperator(here);
  here.kubernetes.create(topics, topic('own', 'caudal'));
  here.kubernetes.create(topics, topic('of-another-release', 'other'));
  here.kubernetes.create(topics, topic('of-a-user'));
  await cleanUpForUninstall(here.deps, cleanup);
  assert.deepEqual(finalizersOf(here), {
    'of-another-release': ['example.org/other'],
    'of-a-user': ['example.org/other'],
  });
  const order = here.lines.map((line) => line.replace(/ .*? /, ' '));
  assert.equal(
    order.findIndex((line) => line.includes('is stopped')),
    1,
    here.lines.join('\n'),
  );
});

test('topics in a namespace of another installation stay unchanged and do not delay the cleanup', async () => {
  const here = fixture();
  const labels = { [installationLabel]: '' };
  for (const [namespace, creationTimestamp] of [
    ['caudal', '2026-01-01T00:00:00Z'],
    ['streams', '2026-01-02T00:00:00Z'],
  ] as const)
    here.kubernetes.create(leases, {
      apiVersion: leases.apiVersion,
      kind: 'Lease',
      metadata: { ...lease, namespace, creationTimestamp, labels },
    });
  // The other release has the same name as the one that is uninstalled.
  const own = topic('of-the-other-release', 'caudal');
  here.kubernetes.create(topics, { ...own, metadata: { ...own.metadata, namespace: 'caudal' } });
  here.kubernetes.create(topics, topic('of-a-user'));
  await cleanUpForUninstall(here.deps, cleanup);
  const untouched = ['example.org/other', finalizer];
  assert.deepEqual(finalizersOf(here), { 'of-a-user': untouched, 'of-the-other-release': untouched });
  assert.deepEqual(here.lines, []);
});

test('without a running operator, the wait for deletions ends after half of the time limit', async () => {
  const here = fixture();
  here.kubernetes.create(topics, topic('own', 'caudal'));
  await cleanUpForUninstall(here.deps, { ...cleanup, limitMs: 2_000 });
  assert.deepEqual(finalizersOf(here), { own: ['example.org/other'] });
  assert.ok(here.lines.some((line) => /has not removed its finalizer from streams\/own/.test(line)));
});

test('a conflict is retried; any other error of the API server fails the cleanup', async () => {
  const here = fixture();
  here.kubernetes.create(topics, topic('of-a-user'));
  let conflicts = 2;
  here.kubernetes.intercept = ({ verb }, when) => {
    if (verb === 'patch' && when === 'before' && conflicts-- > 0)
      throw new KubeError(409, 'Conflict', 'stale');
  };
  await cleanUpForUninstall(here.deps, cleanup);
  assert.deepEqual(finalizersOf(here), { 'of-a-user': ['example.org/other'] });
  here.kubernetes.create(topics, topic('another'));
  here.kubernetes.intercept = ({ verb }) => {
    if (verb === 'patch') throw new KubeError(500, '', 'broken');
  };
  await assert.rejects(cleanUpForUninstall(here.deps, cleanup), /broken/);
});

test('fails with TaskError if the Deployment does not stop in time', async () => {
  const here = fixture();
  here.kubernetes.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: deployment,
    spec: { replicas: 1 },
    status: { replicas: 1, observedGeneration: 99 },
  } as KubeObject);
  await assert.rejects(cleanUpForUninstall(here.deps, { ...cleanup, limitMs: 20 }), TaskError);
});

test('installDefinitions resolves when all definitions are served, and rejects if one is not served in time', async () => {
  const here = fixture();
  here.kubernetes.onChange(({ type, before, after }) => {
    if (type !== definitions || before !== undefined || after === undefined) return;
    queueMicrotask(() =>
      here.kubernetes.edit(definitions, keyOf(after), (object) => ({
        ...object,
        status: { conditions: [{ type: 'Established', status: 'True' }] },
      })),
    );
  });
  await installDefinitions(here.deps, 1000);
  assert.deepEqual(
    here.kubernetes.all(definitions).map(({ metadata }) => metadata.name),
    [
      'brokerclusters.caudal.dev',
      'brokerpools.caudal.dev',
      'brokerbackups.caudal.dev',
      'topics.caudal.dev',
      'consumergroups.caudal.dev',
      'users.caudal.dev',
      'schemas.caudal.dev',
      'mirrors.caudal.dev',
    ],
  );
  await assert.rejects(installDefinitions(fixture().deps, 5), /is not served/);
});
