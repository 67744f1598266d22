// The manifests in examples/kubernetes are valid, use only known configurations, and follow the restricted Pod Security Standard.
// The producer and the consumer run on a real broker, with the environment of their Deployments. test/kubernetes/e2e applies the manifests to
// a real cluster.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { parseAllDocuments } from 'yaml';

import { brokerConfigs, topicConfigs } from '../../../broker/core/config/config-tables.ts';
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
} from '../../../common/protocol/generated/alter-partition-reassignments.ts';
import { describeTopics } from '../../../client/admin/topics.ts';
import { kinds } from '../../../operator/api/v1alpha1/kinds.ts';
import { caudalFor, succeeds } from '../../support/package/caudal-command.ts';
import { CaudalCluster } from '../../support/caudal-cluster.ts';
import { ownClient } from '../../support/own-client.ts';
import { type Peer, startPeer } from '../../support/peer.ts';
import { adopt, run, stopChild } from '../../support/process.ts';
import { until } from '../../support/until.ts';
import { admit } from '../../../operator/admission.ts';
import { root } from '../../support/repository.ts';
import { assertOrders, writtenIn } from './orders.ts';

const folder = join(root, 'examples/kubernetes');
const files = readdirSync(folder).filter((name) => name.endsWith('.yaml'));

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec?: Readonly<Record<string, unknown>>;
}

function manifestsOf(file: string): Manifest[] {
  const documents = parseAllDocuments(readFileSync(join(folder, file), 'utf8'));
  assert.ok(Array.isArray(documents), file);
  return documents.map((document) => {
    assert.deepEqual(document.errors, [], file);
    return document.toJS() as Manifest;
  });
}

const fromGit = readdirSync(join(folder, 'from-git')).map((name) => `from-git/${name}`);
const manifests = [...files, ...fromGit].flatMap((file) =>
  manifestsOf(file).map((manifest) => ({ file, manifest })),
);

test('quickstart.yaml and topic.yaml have five lines, and README.md links to every file', () => {
  for (const file of ['quickstart.yaml', 'topic.yaml'])
    assert.equal(readFileSync(join(folder, file), 'utf8').trimEnd().split('\n').length, 5, file);
  const readme = readFileSync(join(folder, 'README.md'), 'utf8');
  for (const file of files) assert.ok(readme.includes(`(${file})`), file);
});

for (const { file, manifest } of manifests.filter(
  ({ manifest: { apiVersion } }) => apiVersion === 'caudal.dev/v1alpha1',
))
  test(`${file}: ${manifest.kind} ${manifest.metadata.name} is valid`, () => {
    const kind = kinds.find((one) => one.kind === manifest.kind);
    assert.ok(kind !== undefined);
    assert.deepEqual(admit(kind, manifest).errors, []);
    const known = manifest.kind === 'Topic' ? topicConfigs : brokerConfigs;
    for (const [name, value] of Object.entries(
      (manifest.spec?.['config'] ?? {}) as Record<string, unknown>,
    )) {
      const definition = known.get(name);
      assert.ok(definition !== undefined, `${name} is not a known configuration`);
      assert.ok(definition.unsupported === undefined || String(value) === definition.default, name);
    }
  });

test('pods follow the restricted Pod Security Standard and have a memory limit', () => {
  const deployments = manifests.filter(({ manifest }) => manifest.kind === 'Deployment');
  assert.equal(deployments.length, 3);
  interface PodSpec {
    readonly securityContext: object;
    readonly automountServiceAccountToken: boolean;
    readonly containers: readonly {
      readonly securityContext: object;
      readonly resources: { limits: object };
    }[];
  }
  for (const { file, manifest } of deployments) {
    const { spec } = manifest.spec!['template'] as { readonly spec: PodSpec };
    assert.equal(spec.automountServiceAccountToken, false, file);
    assert.partialDeepStrictEqual(
      spec.securityContext,
      { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
      file,
    );
    for (const { securityContext, resources } of spec.containers) {
      const restricted = {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      };
      assert.deepEqual(securityContext, restricted, file);
      assert.ok('memory' in resources.limits, file);
    }
  }
});

test('the addresses for KEDA name their namespace, because KEDA resolves them in its own', () => {
  for (const file of ['examples/kubernetes/keda-scaled-object.yaml', 'docs/operate/monitoring.md']) {
    const text = readFileSync(join(root, file), 'utf8');
    const addresses = text.match(/(?<=(?:bootstrapServers|serverAddress): "?)[^\s",]+/g) ?? [];
    assert.notEqual(addresses.length, 0, file);
    for (const address of addresses) assert.match(address, /\.[\w-]+\.svc:\d+$/, file);
  }
});

test('the chart and the values files in skaffold.yaml exist', () => {
  const [skaffold] = parseAllDocuments(readFileSync(join(root, 'skaffold.yaml'), 'utf8')).map(
    (document) =>
      document.toJS() as { deploy: { helm: { releases: { chartPath: string; valuesFiles: string[] }[] } } },
  );
  for (const { chartPath, valuesFiles } of skaffold!.deploy.helm.releases)
    for (const path of [join(chartPath, 'Chart.yaml'), ...valuesFiles])
      assert.ok(readFileSync(join(root, path), 'utf8').length > 0, path);
});

function environmentOf(file: string): Record<string, string> {
  const template = manifestsOf(file)[0]?.spec?.['template'] as {
    readonly spec: {
      readonly containers: readonly { readonly env: readonly { name: string; value: string }[] }[];
    };
  };
  return Object.fromEntries(template.spec.containers[0]!.env.map(({ name, value }) => [name, value]));
}

let broker: Peer;
before(async () => {
  broker = await startPeer({ settings: { 'group.initial.rebalance.delay.ms': '0' } });
});
after(() => broker?.remove());

/** Starts a program of app/. `output` returns what it has printed so far. */
function start(
  program: string,
  environment: Record<string, string>,
  bootstrap = broker.bootstrap,
): { child: ChildProcess; output: () => string } {
  const env = { ...process.env, ...environment, KAFKA_BOOTSTRAP_SERVERS: bootstrap };
  const args = ['--disable-warning=TimeoutNegativeWarning', join(folder, 'app', program)];
  const child = adopt(spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'pipe'] }));
  let text = '';
  for (const stream of [child.stdout!, child.stderr!])
    stream.on('data', (piece: Buffer) => (text += piece.toString()));
  return { child, output: () => text };
}

/** The wait for a line in the output of an example. */
const outputWait = { limitMs: 60_000 };

test('the producer writes, and the consumer reads in a group, which it leaves on SIGTERM', {
  timeout: 180_000,
}, async () => {
  const create = ['topic', 'create', 'orders', '--partitions', '6', '--bootstrap-server', broker.bootstrap];
  const created = await run(join(root, 'bin/caudal'), create, { timeoutMs: 60_000 });
  assert.equal(created.code, 0, created.stderr);
  const producer = start('producer.ts', { ...environmentOf('producer.yaml'), RECORDS_PER_SECOND: '200' });
  const consumer = start('consumer.ts', { ...environmentOf('consumer.yaml'), WORK_MS: '0' });
  try {
    await until(producer.output, () => /\d+ orders are written/.test(producer.output()), outputWait);
    await until(consumer.output, () => /[1-9]\d* orders are read;/.test(consumer.output()), outputWait);
  } finally {
    await stopChild(producer.child, 'SIGTERM');
    await stopChild(consumer.child, 'SIGTERM');
  }
  assert.equal(producer.child.exitCode, 0, producer.output());
  assert.equal(consumer.child.exitCode, 0, consumer.output());
  assert.match(consumer.output(), /orders were read/);
  const describe = ['group', 'describe', 'billing', '--bootstrap-server', broker.bootstrap, '-o', 'json'];
  const { stdout } = await run(join(root, 'bin/caudal'), describe, { timeoutMs: 60_000 });
  assert.match(stdout.toString(), /"Empty"/i, 'the consumer must have left its group');
});

/** Gives partition 0 to a broker that already leads others, while the former leader keeps its connections. */
async function changeLeader(bootstrap: string): Promise<void> {
  const client = ownClient(bootstrap);
  try {
    const { leader, replicas } = (await describeTopics(client, ['orders']))[0]!.topic!.partitions[0]!;
    const partitions = [{ partitionIndex: 0, replicas: replicas.filter((id) => id !== leader) }];
    const request = alterPartitionReassignmentsRequest({ topics: [{ name: 'orders', partitions }] });
    const { responses } = await client.askAdmin(alterPartitionReassignmentsApi, request);
    assert.equal(responses[0]?.partitions[0]?.errorCode, 0);
  } finally {
    client.close();
  }
}

test('each order that the producer reports is in the topic once, also after its leaders have changed', async (t) => {
  const cluster = await CaudalCluster.start(3);
  t.after(() => cluster.remove());
  await succeeds(caudalFor(cluster.bootstrap), ['topic', 'create', 'orders', '-p', '6', '-r', '3']);
  const { child, output } = start('producer.ts', environmentOf('producer.yaml'), cluster.bootstrap);
  t.after(() => stopChild(child, 'SIGKILL'));
  const untilMore = (): Promise<void> => {
    const before = writtenIn(output());
    return until(output, () => writtenIn(output()) > before + 10, outputWait);
  };
  await untilMore();
  await changeLeader(cluster.bootstrap);
  await untilMore();
  await cluster.broker(2).stop();
  await untilMore();
  await stopChild(child, 'SIGTERM');
  assert.equal(child.exitCode, 0, output());
  await assertOrders(cluster.broker(1).bootstrap, 'orders', writtenIn(output()));
});
