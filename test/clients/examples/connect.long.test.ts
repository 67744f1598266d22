// The Kafka Connect of examples/kubernetes/connect.yaml, with the real User controller, a broker that enforces access rules, and a real
// worker. The script of the Deployment writes the settings of the worker. The image of Apache Kafka is not run: the worker is its jars.

import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { parseAllDocuments } from 'yaml';
import { createTopics } from '../../../client/admin/admin.ts';
import { root } from '../../support/repository.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { DistributedWorker, fileSink, fileSource } from '../ecosystem/connect.ts';
import { startUserBroker } from '../operator/user-broker.ts';
import { UserFixture } from '../operator/user-fixture.ts';

const text = await readFile(join(root, 'examples/kubernetes/connect.yaml'), 'utf8');
const manifests = Array.from(parseAllDocuments(text), (document) => document.toJS());
const manifestOf = (wanted: string) => manifests.find(({ kind }) => kind === wanted);

test('a worker with the Secret of its User copies a file through a topic, and may write no other topic', {
  skip: await skipWithout('java'),
}, async (context) => {
  await using cleanup = new AsyncDisposableStack();
  const broker = await startUserBroker({ hasAuthorizer: true });
  context.after(() => broker.remove());
  const topics = ['orders', 'salaries'].map((name) => ({
    name,
    partitions: 1,
    replicationFactor: 1,
    configs: new Map(),
  }));
  await createTopics(broker.admin, topics);
  const fixture = new UserFixture(context, broker);
  // The listener with passwords has another name in this test.
  await fixture.apply('connect', { ...manifestOf('User').spec, listener: 'scram' });
  assert.equal(fixture.ready('connect'), 'True Reconciled');

  const pod = await temporaryFolder('connect-pod');
  cleanup.defer(() => removeFolder(pod));
  for (const folder of ['etc/connect', 'etc/user', 'tmp'])
    await mkdir(join(pod, folder), { recursive: true });
  const address = `127.0.0.1:${await reservePort()}`;
  const settings = manifestOf('ConfigMap').data['worker.properties'].replace('0.0.0.0:8083', address);
  await writeFile(join(pod, 'etc/connect/worker.properties'), `${settings}plugin.discovery=service_load\n`);
  await writeFile(join(pod, 'etc/user/client.properties'), fixture.secret('connect')['client.properties']!);
  const script: string = manifestOf('Deployment').spec.template.spec.containers[0].args[0];
  const inFolder = script
    .replace('/opt/kafka/bin/connect-distributed.sh', 'echo')
    .replaceAll(/ \/(etc|tmp)\//g, ` ${pod}/$1/`);
  const { stdout } = await mustRun('sh', ['-ec', inFolder], { env: { POD_IP: '127.0.0.1' } });
  const worker = await DistributedWorker.startWith(
    stdout.toString().trim(),
    address,
    join(pod, 'worker.log'),
  );
  cleanup.defer(() => worker.jvm.kill());

  const lines = 'first\nsecond\nthird\n';
  await writeFile(join(pod, 'in.txt'), lines);
  await writeFile(join(pod, 'out.txt'), '');
  await worker.put('source', fileSource(join(pod, 'in.txt'), 'orders'));
  await worker.put('sink', fileSink(join(pod, 'out.txt'), 'orders'));
  await worker.put('forbidden', fileSource(join(pod, 'in.txt'), 'salaries'));
  await worker.jvm.until(
    () => readFile(join(pod, 'out.txt'), 'utf8'),
    (copied) => copied === lines,
  );
  await worker.jvm.until(
    () => worker.status('forbidden'),
    (status) => JSON.stringify(status ?? {}).includes('TopicAuthorizationException'),
  );
});
