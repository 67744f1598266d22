// Writing of a status: unchanged statuses, deleted and replaced resources, stale versions.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { MemoryKubernetes } from '../../test/sim/operator/memory-kubernetes.ts';
import { isConflict, type KubeObject } from './kubernetes.ts';
import { deployments } from './resources.ts';
import { sameStatus, writeStatus } from './status-writing.ts';

interface Loose extends KubeObject {
  readonly spec?: object;
  readonly status?: object;
}

const key = { namespace: 'a', name: 'one' };
const made = (kubernetes: MemoryKubernetes): Loose =>
  kubernetes.create<Loose>(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: key,
    spec: {},
  });

test('an unchanged status is not written again; an empty list equals a missing one', async () => {
  const kubernetes = new MemoryKubernetes();
  const written = await writeStatus(kubernetes, deployments, {
    object: made(kubernetes),
    status: { a: 1, members: [] },
  });
  assert.equal(written.kind, 'written');
  const object = kubernetes.find<Loose>(deployments, key)!;
  assert.deepEqual(await writeStatus(kubernetes, deployments, { object, status: { a: 1 } }), {
    kind: 'same',
  });
  assert.equal(kubernetes.writes.length, 1);
  assert.equal(sameStatus({ members: ['x'] }, { members: [] }), false);
  assert.equal(sameStatus(undefined, { members: [] }), true);
});

test('no status is written to a deleted resource, nor to a new one with the same name', async () => {
  const kubernetes = new MemoryKubernetes();
  const object = made(kubernetes);
  kubernetes.remove(deployments, key);
  assert.deepEqual(await writeStatus(kubernetes, deployments, { object, status: { a: 1 } }), {
    kind: 'gone',
  });
  made(kubernetes);
  await assert.rejects(writeStatus(kubernetes, deployments, { object, status: { a: 1 } }), isConflict);
});

test('with unchangedSince, the write is rejected with Conflict if the resource has changed', async () => {
  const kubernetes = new MemoryKubernetes();
  const object = made(kubernetes);
  kubernetes.edit<Loose>(deployments, key, (before) => ({ ...before, spec: { replicas: 2 } }));
  const verdict = { object, status: { a: 1 } };
  await assert.rejects(
    writeStatus(kubernetes, deployments, { ...verdict, unchangedSince: true }),
    isConflict,
  );
  assert.equal((await writeStatus(kubernetes, deployments, verdict)).kind, 'written');
});
