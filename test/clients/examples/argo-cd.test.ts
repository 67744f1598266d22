// The health checks for Argo CD in examples/kubernetes/argo-cd.yaml, on resources with the status that the real controller writes.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { LuaFactory } from 'wasmoon';
import { parse } from 'yaml';

import { kinds } from '../../../operator/api/v1alpha1/kinds.ts';
import type { Topic } from '../../../operator/runtime/resources.ts';
import { TopicFixture } from '../../sim/operator/topic-fixture.ts';
import { root } from '../../support/repository.ts';

const { data } = parse(readFileSync(join(root, 'examples/kubernetes/argo-cd.yaml'), 'utf8')) as {
  readonly data: Readonly<Record<string, string>>;
};
const scriptOf = (kind: string): string | undefined =>
  data[`resource.customizations.health.caudal.dev_${kind}`];

/** Runs the check as Argo CD does: the resource is the global `obj`. */
async function healthOf(resource: Topic | undefined): Promise<string> {
  const lua = await new LuaFactory().createEngine();
  try {
    lua.global.set('obj', resource);
    const { status, message } = (await lua.doString(scriptOf('Topic')!)) as {
      readonly status: string;
      readonly message: string;
    };
    assert.ok(message.length > 0);
    return status;
  } finally {
    lua.global.close();
  }
}

test('each kind has a health check', () => {
  for (const { kind } of kinds) assert.equal(scriptOf(kind), scriptOf('Topic'), kind);
});

test('Argo CD waits for the operator, and shows what is healthy, paused, or needs the user', async () => {
  const fixture = await TopicFixture.withCluster();
  const before = fixture.create('orders', { partitions: 3 });
  assert.equal(await healthOf(before), 'Progressing');
  await fixture.settle();
  assert.equal(await healthOf(fixture.get('orders')), 'Healthy');

  fixture.edit('orders', { partitions: 2 });
  assert.equal(await healthOf(fixture.get('orders')), 'Progressing');
  await fixture.settle();
  assert.equal(await healthOf(fixture.get('orders')), 'Degraded');

  fixture.edit('orders', { partitions: 3, paused: true });
  await fixture.settle();
  assert.equal(await healthOf(fixture.get('orders')), 'Suspended');

  fixture.edit('orders', { partitions: 4, paused: false });
  fixture.brokers.reachable = false;
  await fixture.settle();
  assert.equal(await healthOf(fixture.get('orders')), 'Progressing');
});
