// Exec plugins of a kubeconfig: timeout, errors, too much output, and one start for simultaneous requests.
import assert from 'node:assert/strict';
import { readFile, rm, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { patienceMs } from '../../test/support/patience.ts';
import { isAlive } from '../../test/support/process-state.ts';
import { until } from '../../test/support/until.ts';
import { HttpsTransport } from './https-transport.ts';
import type { KubeAccess } from './kube-access.ts';
import { accessByKubeConfig } from './kube-config.ts';

let folder: string;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'caudal-exec-'));
});

after(() => rm(folder, { recursive: true, force: true }));

const credential = JSON.stringify({
  apiVersion: 'client.authentication.k8s.io/v1',
  kind: 'ExecCredential',
  status: { token: 'sesame' },
});

/** Uses a kubeconfig with the shell script `script` as its plugin. $HERE is the test's folder. */
async function accessBy(script: string, credentialsLimitMs: number): Promise<KubeAccess> {
  const file = join(folder, 'config');
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    command: '/bin/sh',
    args: ['-c', script],
    env: [{ name: 'HERE', value: folder }],
  };
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'me', user: { exec } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'me' } }],
    'current-context': 'test',
  };
  await writeFile(file, JSON.stringify(config));
  return accessByKubeConfig({ file, context: undefined, credentialsLimitMs });
}

/** Waits until the script has written the file `name`, and returns its content. */
async function written(name: string): Promise<string> {
  const read = (): Promise<string> => readFile(join(folder, name), 'utf8').catch(() => '');
  await until(`${name} is written`, async () => (await read()).endsWith('\n'));
  return read();
}

test('a plugin that hangs fails after the limit, and its child processes are killed', async (context) => {
  // The child process inherits the output and keeps it open.
  const access = await accessBy('sleep 300 & echo $! $$ > "$HERE/hung"; wait', 1_000);
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const failed = assert.rejects(access.credentials(), {
    message: 'no credentials: the exec plugin /bin/sh of the kubeconfig returned no credentials in 1000 ms',
  });
  const pids = (await written('hung')).trim().split(' ').map(Number);
  assert.deepEqual(pids.map(isAlive), [true, true]);
  context.mock.timers.tick(1_000);
  await failed;
  await until(`the processes ${pids.join(', ')} have ended`, () => !pids.some(isAlive));
});

test('a request can time out before the plugin does, and close stops the plugin', async () => {
  const access = await accessBy('sleep 300', 60_000);
  const transport = new HttpsTransport({ access, userAgent: 'test' });
  const reason = new Error('too long for this request');
  const end = new AbortController();
  setTimeout(() => end.abort(reason), 50);
  await assert.rejects(transport.send({ method: 'GET', path: '/', signal: end.signal }), reason);
  const left = assert.rejects(access.credentials(), /was stopped: its credentials are no longer needed/);
  transport.close();
  await left;
});

test('simultaneous requests start the plugin once, and its token is cached until renew', async () => {
  const access = await accessBy(`echo once >> "$HERE/starts"; sleep 0.2; echo '${credential}'`, patienceMs);
  const all = await Promise.all(Array.from({ length: 20 }, () => access.credentials()));
  all.push(await access.credentials());
  for (const { headers } of all) assert.equal(headers['Authorization'], 'Bearer sesame');
  assert.equal(await written('starts'), 'once\n');
  access.renew();
  await access.credentials();
  assert.equal(await written('starts'), 'once\nonce\n', 'the plugin runs again after renew');
});

test('the error of a failed plugin contains its stderr, and the next request starts it again', async () => {
  const script = `[ -e "$HERE/again" ] && echo '${credential}' || { touch "$HERE/again"; echo 'log in first' >&2; exit 1; }`;
  const access = await accessBy(script, patienceMs);
  await assert.rejects(access.credentials(), { message: 'no credentials: log in first' });
  assert.equal((await access.credentials()).headers['Authorization'], 'Bearer sesame');
});

test('a plugin with endless output is stopped, and a missing plugin is an error', async () => {
  const endless = await accessBy('cat /dev/zero', patienceMs);
  await assert.rejects(endless.credentials(), /wrote more than 1048576 bytes/);
  const file = join(folder, 'config');
  await writeFile(file, (await readFile(file, 'utf8')).replace('/bin/sh', '/nowhere/plugin'));
  const missing = accessByKubeConfig({ file, context: undefined });
  await assert.rejects(missing.credentials(), /no credentials: spawn \/nowhere\/plugin ENOENT/);
});

test('a plugin runs again when its credential has expired, and may return a client certificate', async () => {
  const printing = (expirationTimestamp: string): string =>
    `echo '${JSON.stringify({ status: { clientCertificateData: 'C', clientKeyData: 'K', expirationTimestamp } })}'`;
  const script = `echo once >> "$HERE/runs"; [ -e "$HERE/old" ] && ${printing('2999-01-01T00:00:00Z')} || { touch "$HERE/old"; ${printing('2001-01-01T00:00:00Z')}; }`;
  const access = await accessBy(script, patienceMs);
  for (let request = 0; request < 3; request++)
    assert.deepEqual(await access.credentials(), {
      tls: { cert: 'C', key: 'K' },
      headers: {},
      agent: undefined,
    });
  assert.equal(await written('runs'), 'once\nonce\n');
});

test('output that is no ExecCredential is an error that does not quote it', async () => {
  for (const output of ['sesame', '{}'])
    await assert.rejects((await accessBy(`echo '${output}'`, patienceMs)).credentials(), {
      message: 'no credentials: the exec plugin of the kubeconfig did not print an ExecCredential',
    });
});

test('a user of OIDC sends its id token', async () => {
  await accessBy('', patienceMs);
  const file = join(folder, 'config');
  const token = `e30.${Buffer.from('{"exp":32503680000}').toString('base64url')}.signature`;
  const user = { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } };
  const config = JSON.parse(await readFile(file, 'utf8')) as object;
  await writeFile(file, JSON.stringify({ ...config, users: [{ name: 'me', user }] }));
  const { headers } = await accessByKubeConfig({ file, context: undefined }).credentials();
  assert.equal(headers['Authorization'], `Bearer ${token}`);
});

test('the standard input of a plugin is empty', async () => {
  const access = await accessBy(`read answer; echo '${credential}'`, patienceMs);
  assert.equal((await access.credentials()).headers['Authorization'], 'Bearer sesame');
});
