// The controller of a release, from the git history, makes clusters in the simulated Kubernetes. Today's controller then takes over.
// It changes no object, except for the image, and the variable that the brokers of 0.3.0 get with their rolling restart.

import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';

import { createBrokerClusterController } from '../../../operator/broker-cluster/controller.ts';
import * as names from '../../../operator/broker-cluster/objects/names.ts';
import { kindAndName } from '../../../operator/broker-cluster/ownership.ts';
import type { Controller } from '../../../operator/runtime/controller.ts';
import { type BrokerPool, brokerPools } from '../../../operator/runtime/resources.ts';
import { ClusterFixture, key, type Spec } from '../../sim/operator/cluster-fixture.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { root } from '../../support/repository.ts';
import { skipWithoutCommit } from '../../support/release-commit.ts';
import { releasesWith } from './pairs.ts';
import type { Release } from './releases.ts';

type CreateController = typeof createBrokerClusterController;

/** The test begins with release 0.3.0, the first that has this offer. */
const tested = releasesWith('command caudal kept list');

async function releasedController(release: Release, folder: string): Promise<CreateController> {
  const archive = join(folder, 'source.tar');
  await mustRun(
    'git',
    ['archive', '--output', archive, release.commit, 'package.json', 'operator', 'common'],
    { cwd: root },
  );
  await mustRun('tar', ['-xf', archive], { cwd: folder });
  // The simulation throws today's classes of errors, which the release must recognize.
  for (const file of ['operator/runtime/brokers.ts', 'operator/runtime/kubernetes.ts'])
    await writeFile(join(folder, file), `export * from ${JSON.stringify(join(root, file))};`);
  const loaded = (await import(join(folder, 'operator/broker-cluster/controller.ts'))) as Record<
    string,
    CreateController
  >;
  return loaded['createBrokerClusterController']!;
}

const changingFields: ReadonlySet<string> = new Set([
  'status',
  'resourceVersion',
  'generation',
  'image',
  names.appliedAnnotation,
  names.templateAnnotation,
]);

/** Returns all objects but the pods, without the fields that a new image changes. */
function objectsOf({ kubernetes }: ClusterFixture, { offers }: Release): unknown {
  const knowsVolumesId = offers.has('setting broker caudal.remote.volumes.id');
  const objects = kubernetes.all().filter(({ kind }) => kind !== 'Pod');
  const text = JSON.stringify(Object.fromEntries(objects.map((object) => [kindAndName(object), object])));
  return JSON.parse(text, (field, value: unknown) => {
    if (field === 'env' && !knowsVolumesId)
      return (value as { name: string }[]).filter(({ name }) => name !== names.volumesIdVariable);
    return changingFields.has(field) ? undefined : value;
  });
}

const clusters: readonly {
  readonly title: string;
  readonly spec: Partial<Spec>;
  readonly inPool?: number;
}[] = [
  { title: 'one broker with defaults', spec: {} },
  { title: 'a cluster that is off', spec: { replicas: 0 } },
  {
    title: 'three brokers with a pool, TLS, a bucket, a registry and a console',
    inPool: 1,
    spec: {
      replicas: 2,
      resources: { requests: { memory: '1Gi' } },
      bucket: { url: 's3://logs', secretName: 'keys' },
      listeners: [
        { name: 'internal', type: 'Internal', port: 9092, tls: true, authentication: 'scram-sha-512' },
        {
          name: 'outside',
          type: 'LoadBalancer',
          port: 9094,
          tls: true,
          authentication: 'tls',
          advertisedHost: 'kafka.example.org',
        },
      ],
      security: { authorization: true, authorityOverlapSeconds: 60 },
      schemaRegistry: { port: 8081 },
      console: { ingress: { host: 'example.org' } },
    },
  },
];

for (const release of tested)
  describe(`an upgrade of the operator from ${release.name}`, {
    skip: await skipWithoutCommit(release),
  }, () => {
    let folder: string;
    let createReleased: CreateController;
    before(async () => {
      folder = await temporaryFolder('operator');
      createReleased = await releasedController(release, folder);
    });
    after(() => removeFolder(folder));

    for (const { title, spec, inPool = 0 } of clusters)
      test(`${title}: no object changes, and only a new image restarts each broker once`, async () => {
        let upgrade!: (defaultImage: string) => void;
        const fixture = new ClusterFixture(undefined, (deps) => {
          let running: Controller = createReleased(deps);
          upgrade = (defaultImage) => {
            running = createBrokerClusterController({ ...deps, defaultImage });
          };
          return {
            ...createBrokerClusterController(deps),
            reconcile: (...args) => running.reconcile(...args),
          };
        });
        if (inPool > 0)
          fixture.kubernetes.create<BrokerPool>(brokerPools, {
            apiVersion: brokerPools.apiVersion,
            kind: brokerPools.kind,
            metadata: { ...key, name: 'large' },
            spec: { clusterRef: { name: key.name }, replicas: inPool, storage: { size: '20Gi' } },
          });
        fixture.create(spec);
        await fixture.settle();
        assert.match(fixture.condition('Ready'), /^True/);
        const objects = objectsOf(fixture, release);
        const { starts } = fixture.brokers;
        const eventCount = fixture.events.recorded.length;
        for (const [image, restarts] of [
          ['caudal:1', 0],
          ['caudal:2', fixture.cluster.spec.replicas + inPool],
        ] as const) {
          upgrade(image);
          await fixture.run(300);
          await fixture.settle();
          assert.match(fixture.condition('Ready'), /^True/);
          assert.deepEqual(objectsOf(fixture, release), objects);
          assert.equal(fixture.brokers.starts - starts, restarts);
        }
        assert.deepEqual(
          fixture.events.recorded.slice(eventCount).filter(({ type }) => type === 'Warning'),
          [],
        );
      });
  });
