/** `caudal debug bundle` with planted secrets: on a broker that runs, hangs or is dead, and with a mock of kubectl. */
import assert from 'node:assert/strict';
import { appendFile, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { caudalCommand, startCaudal } from '../../support/caudal.ts';
import { debugBundle, partOf, partsWith } from '../../support/debug-bundle.ts';
import { mustRun, removeFolder, run, temporaryFolder } from '../../support/process.ts';

const folder = await temporaryFolder('debug');
after(() => removeFolder(folder));

test('the bundle of a broker that runs, hangs or is dead has no secret and no record', async (context) => {
  const tokens = join(folder, 'tokens');
  const config = join(folder, 'broker.yaml');
  await writeFile(tokens, `reader support PLANTED-${'t'.repeat(32)}\n`);
  await writeFile(config, `num.partitions: 1\nssl.key.password: PLANTED-key\nadmin.token.file: ${tokens}\n`);
  const broker = await startCaudal({ args: ['--config', config] });
  context.after(() => broker.remove());
  await mustRun(caudalCommand, ['produce', 'orders', '-b', broker.bootstrap], { input: 'PLANTED-record\n' });
  await appendFile(broker.logFile, 'somebody has printed PLANTED-key\n');
  const remote = ['-b', broker.bootstrap, '--admin', broker.admin, '--token-file', tokens];
  const all = [...remote, '--config', config, '--log', broker.logFile];

  const whole = await debugBundle([...all, '--timeout=2m']);
  assert.match(partOf(whole, 'index.json'), /"problems": \[\]/);
  assert.match(partOf(whole, 'cluster/topics.json'), /"orders"/);
  assert.match(partOf(whole, 'cluster/settings-1.json'), /ssl\.key\.password/);
  assert.match(partOf(whole, `brokers/${broker.admin.replace(':', '_')}/metrics.txt`), /^caudal_disk_state/m);
  assert.deepEqual(partsWith(whole, 'PLANTED'), []);

  await broker.stop();
  const segment = join(broker.dataFolder, 'orders-0', `${'0'.repeat(20)}.log`);
  assert.ok((await readFile(segment)).includes('PLANTED-record'));
  const dead = await debugBundle([...all, segment, '--timeout=15s']);
  assert.match(partOf(dead, 'logs/1-broker.log'), /somebody has printed \[hidden\]/);
  assert.match(partOf(dead, 'settings/1-broker.yaml.json'), /"num.partitions": 1/);
  assert.match(partOf(dead, 'index.json'), /may have records/);
  assert.deepEqual(partsWith(dead, 'PLANTED'), []);

  await broker.start();
  const file = join(folder, 'bundle.tar.gz');
  const toFile = ['debug', 'bundle', '--file', file, ...remote];
  process.kill(broker.pid!, 'SIGSTOP');
  const hanging = await run(caudalCommand, [...toFile, '--timeout=200ms']);
  process.kill(broker.pid!, 'SIGCONT');
  assert.equal(hanging.code, 1);
  assert.match(hanging.stderr, /nothing could be collected/);
  await mustRun(caudalCommand, toFile);
  assert.equal((await stat(file)).mode & 0o777, 0o600);
  assert.match((await run(caudalCommand, toFile)).stderr, /exists; give another name/);
});

test('on Kubernetes, a missing right costs one part, and foreign output is left out', async () => {
  const list = (...items: object[]): string => `echo '${JSON.stringify({ items })}'`;
  const containerStatuses = [
    { name: 'sidecar', restartCount: 1, lastState: { terminated: { message: 'PLANTED' } } },
    { name: 'broker', restartCount: 1, state: { running: {} } },
  ];
  const events = list(
    { involvedObject: { name: 'data-main-2-0' }, message: 'no volume' },
    { involvedObject: { name: 'shop' }, message: 'PLANTED' },
    {
      involvedObject: { name: 'main-1-0', fieldPath: 'spec.containers{sidecar}' },
      reason: 'Unhealthy',
      message: 'PLANTED',
    },
  );
  const operator = (name: string, variable: string): object => ({
    metadata: { name, namespace: 'system' },
    spec: { containers: [{ env: [{ name: variable }] }] },
    status: { containerStatuses: [{ name: 'operator', restartCount: 1 }] },
  });
  // The Helm value commonLabels has replaced the label part-of.
  const operators = list(operator('caudal', 'CAUDAL_BROKER_IMAGE'), operator('PLANTED', 'OTHER'));
  const script = `#!/bin/sh
case "$*" in
  *secret*|*sidecar*) ${list({ content: 'PLANTED' })};;
  'get brokerclusters'*) ${list({ metadata: { name: 'main' } })};;
  'get pods --namespace=shop'*) ${list({ metadata: { name: 'main-1-0', namespace: 'shop' }, status: { containerStatuses } })};;
  'get pods'*part-of=caudal*) ${list()};;
  'get pods'*) ${operators};;
  'get configmaps'*) ${list({ data: { 'broker.yaml': 'ssl.key.password: PLANTED' } })};;
  'get events'*) ${events};;
  'get nodes'*) echo Forbidden >&2; exit 1;;
  'get routes'*) echo "error: the server doesn't have a resource type" >&2; exit 1;;
  get*) ${list()};;
  logs*--previous) echo crashed;;
  *'check ready'*) echo '{"state":"failed"}'; exit 1;;
  *'check bucket'*) echo 'no token' >&2; echo 'command terminated with exit code 1' >&2; exit 1;;
  *) echo '{}';;
esac
`;
  await writeFile(join(folder, 'kubectl'), script, { mode: 0o755 });
  const bundle = await debugBundle(['-n', 'shop'], { PATH: `${folder}:${process.env['PATH']}` });
  const { problems } = JSON.parse(partOf(bundle, 'index.json')) as { problems: unknown };
  assert.deepEqual(problems, [
    { part: 'kubernetes/nodes.json', reason: 'Forbidden' },
    { part: 'pods/main-1-0/bucket.json', reason: 'no token' },
  ]);
  assert.equal(partOf(bundle, 'pods/main-1-0/previous.log'), 'crashed\n');
  assert.equal(partOf(bundle, 'pods/caudal/previous.log'), 'crashed\n');
  assert.match(partOf(bundle, 'pods/main-1-0/ready.json'), /failed/);
  assert.match(partOf(bundle, 'kubernetes/events.json'), /no volume/);
  assert.deepEqual(partsWith(bundle, 'PLANTED'), []);
});
