// The schemas on a real API server, without an operator: statuses that shrink, and the messages for common mistakes.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import { fittedStatus } from '../../../operator/api/fitted-status.ts';
import { apiVersion } from '../../../operator/api/v1alpha1/group.ts';
import { kinds } from '../../../operator/api/v1alpha1/kinds.ts';
import { smallestOf } from '../../sim/operator/any-status.ts';
import { type ApiServer, apiServer } from '../../support/kubernetes/api-server.ts';
import { invalidListeners } from '../../support/kubernetes/listener-specs.ts';
import { skipWithoutApiServer } from '../../support/kubernetes/packages.ts';
import { invalidSignOns, validSignOn } from '../../support/kubernetes/sign-on-specs.ts';
import { kubectl } from '../../support/kubernetes/tools.ts';
import { patienceMs } from '../../support/patience.ts';

const skip = await skipWithoutApiServer();
const clusterRef = { name: 'main' };
let server: ApiServer | undefined;

async function run(line: string, ...items: readonly object[]): Promise<string> {
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
  const { stdout } = await kubectl(
    server!.kubeconfig,
    line.split(' '),
    items.length > 0 ? { input } : undefined,
  );
  return stdout.toString();
}

const resource = (kind: string, rest: object): object => ({
  apiVersion,
  kind,
  metadata: { name: 'x' },
  ...rest,
});

before(async () => {
  if (skip) return;
  server = await apiServer();
  await run('apply --server-side -f crds');
  await run(`wait --for=condition=Established crd --all --timeout=${patienceMs}ms`);
});

after(() => server?.stop());

test('each object in the status of each kind can lose all its optional fields', { skip }, async () => {
  const specs: Record<string, object> = {
    BrokerCluster: {},
    Schema: { clusterRef, text: '"string"' },
    Mirror: { clusterRef, source: { bootstrapServers: 'kafka:9092' } },
  };
  await run(
    'apply -f -',
    ...kinds.map(({ kind }) => resource(kind, { spec: specs[kind] ?? { clusterRef } })),
  );
  for (let depth = 5; depth >= 0; depth--) {
    const statuses = kinds.map(({ kind, status }) =>
      resource(kind, { status: fittedStatus(kind, smallestOf(status.schema, depth) as object) }),
    );
    await run(
      'apply --server-side --force-conflicts --validate=false --subresource=status -f -',
      ...statuses,
    );
    if (depth === 1) assert.equal(await run('get consumergroup x -o jsonpath={.status.lag}'), '{}');
  }
});

test('a rule of a User may have the host *, and a wrong host gets a message in words', { skip }, async () => {
  const user = (host: string): object =>
    resource('User', { spec: { clusterRef, access: [{ topic: 'a', operations: ['Read'], host }] } });
  await run('apply -f -', user('*'));
  await assert.rejects(run('apply -f -', user('example.org')), /host: .*must be an IP address/);
});

test('single sign-on with the most groups and rules is accepted, and each mistake gets its message', {
  skip,
}, async () => {
  const create = (...specs: readonly object[]): Promise<string> =>
    run(
      'create --dry-run=server -f -',
      ...specs.map((spec, at) => resource('BrokerCluster', { metadata: { name: `sign-on-${at}` }, spec })),
    );
  const access = Array.from({ length: 64 }, (_, at) => ({
    topic: `topic-${at}`,
    operations: ['Read', 'Write'],
  }));
  const groups = Array.from({ length: 128 }, (_, at) => ({ name: `team-${at}`, access }));
  await create(validSignOn, { ...validSignOn, security: { ...validSignOn.security, groups } });
  for (const [spec, path, message] of invalidSignOns)
    await assert.rejects(
      create(spec),
      (error: Error) => error.message.includes(`spec${path}: `) && error.message.includes(message),
    );
});

test('each mistake in routes, certificates and IP families gets its message', { skip }, async () => {
  const clusters = invalidListeners.map(([spec], at) =>
    resource('BrokerCluster', { metadata: { name: `listener-${at}` }, spec }),
  );
  await assert.rejects(run('create --dry-run=server -f -', ...clusters), (error: Error) =>
    invalidListeners.every(([, , message]) => error.message.includes(message)),
  );
});

test('a fraction or a boolean without quotes in a config gets one line that names its key', {
  skip,
}, async () => {
  const config = { 'min.cleanable.dirty.ratio': 0.1, preallocate: false };
  await assert.rejects(
    run('apply -f -', resource('Topic', { spec: { clusterRef, config } })),
    (error: Error) => {
      const lines = error.message.split('\n').filter((line) => line.includes('spec.config'));
      assert.equal(lines.length, 2, error.message);
      return lines.every((line) => line.includes('must be of type integer,string'));
    },
  );
});
