// With CAUDAL_NODE_INTERNALS=off, a broker and the commands work, and touch no private or experimental part of Node (tripwires.ts).

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { BrokerCommand } from '../../support/brokers/broker-command.ts';
import { caudalCommand } from '../../support/caudal.ts';
import { Authority, type Certified, pemSettings } from '../../support/certificates.ts';
import { mustRun, type Output, removeFolder, run, temporaryFolder } from '../../support/process.ts';
import { kcat } from '../../support/programs/kcat.ts';
import { callRegistry } from '../../support/registry-call.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { skipWithout } from '../../support/toolchain.ts';

const skip = await skipWithout('kcat');
const folder = await temporaryFolder('internals');
const authority = Authority.create(folder);
const alice = authority.issue('alice');
const mallory = Authority.create(join(folder, 'namesake')).issue('alice');
const [authorityFile, config, clientConfig] = ['trusted.pem', 'server.properties', 'client.properties'].map(
  (name) => join(folder, name),
) as [string, string, string];
const properties = (settings: Readonly<Record<string, string>>): string =>
  Object.entries(settings)
    .map(([key, value]) => `${key}=${value.replaceAll('\n', '\\n')}\n`)
    .join('');

const plainPort = await reservePort();
const tlsPort = await reservePort();
const plain = `127.0.0.1:${plainPort}`;
const secure = `127.0.0.1:${tlsPort}`;
writeFileSync(authorityFile, authority.certificate);
writeFileSync(clientConfig, properties({ 'security.protocol': 'SSL', ...pemSettings(authority, alice) }));
writeFileSync(
  config,
  properties({
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,PLAINTEXT2:SSL',
    'admin.ssl.enable': 'true',
    'caudal.registry.listener': '127.0.0.1:0',
    'caudal.registry.security.listener': 'PLAINTEXT2',
    'ssl.client.auth': 'required',
    ...pemSettings(authority, authority.issue('server')),
  }),
);

const watched = { NODE_OPTIONS: `--import=${new URL('tripwires.ts', import.meta.url).href}` };
const off = { ...watched, CAUDAL_NODE_INTERNALS: 'off' };
const touched = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => /^touched (.*)/.exec(line)?.[1] ?? []).sort();

const brokers: BrokerCommand[] = [];
async function endBrokers(): Promise<void> {
  for (const broker of brokers.splice(0)) await broker.end('SIGKILL');
}
after(async () => {
  await endBrokers();
  await removeFolder(folder);
});

function newBroker(
  name: string,
  env: Readonly<Record<string, string>>,
  [listener, second] = [plain, secure],
): BrokerCommand {
  brokers.push(
    new BrokerCommand({
      dataDir: join(folder, name),
      listener,
      words: ['--listener', second, '--config', config],
      env,
    }),
  );
  return brokers.at(-1)!;
}

const withTls = (own: Certified): string[] => [
  '-b',
  secure,
  ...[
    'security.protocol=SSL',
    `ssl.ca.location=${authorityFile}`,
    `ssl.certificate.location=${own.pemFile}`,
    `ssl.key.location=${own.pemFile}`,
  ].flatMap((setting) => ['-X', setting]),
];

async function produce(
  target: readonly string[],
  values: readonly string[],
  ...flags: string[]
): Promise<void> {
  const { code, stderr } = await kcat([...target, '-P', '-t', 'orders', '-p', '0', ...flags], {
    input: `${values.join('\n')}\n`,
  });
  assert.equal(code, 0, stderr);
}

const untilClosed = (socket: Socket): Promise<unknown> =>
  new Promise((resolve) => socket.on('error', resolve).on('close', resolve).resume());

const caudal = (env: Readonly<Record<string, string>>, ...args: string[]): Promise<Output> =>
  mustRun(process.execPath, [`${caudalCommand}.js`, ...args], { env });
const listTopics = ['topic', 'list', '--bootstrap-server', secure, '--command-config', clientConfig];

test('without the setting, each tripwire reports', { skip }, async (context) => {
  context.after(endBrokers);
  const env = { ...watched, NODE_COMPILE_CACHE: join(folder, 'code') };
  const broker = newBroker('control', env);
  await broker.untilReady();
  await produce(['-b', plain], ['one']);
  await produce(withTls(alice), ['two']);
  await broker.until(() => touched(broker.err).includes('setFlagsFromString'));
  assert.deepEqual(touched(broker.err), [
    'createCachedData',
    'flags',
    'flushCompileCache',
    'getBuiltinModule',
    'getCompileCacheDir',
    'getOwnPropertySymbols',
    'on',
    'server._handle',
    'setFlagsFromString',
    'socket._handle',
    'ssl',
  ]);
  assert.match((await caudal(env, '--version')).stderr, /^touched execve$/m);
});

test('a broker serves with and without TLS, keeps its folder to itself, and recovers after a kill', {
  skip,
}, async (context) => {
  context.after(endBrokers);
  const first = newBroker('data', off);
  await first.untilReady();
  // Many small writes would start the asynchronous I/O of Linux, and many connections the accepts in batches.
  const small = Array.from({ length: 300 }, (_, at) => `small ${at}`);
  const large = Array.from({ length: 8 }, (_, at) => String(at).repeat(500_000));
  await produce(['-b', plain], small, '-X', 'batch.num.messages=1', '-X', 'max.in.flight=1');
  await produce(withTls(alice), large);
  // Like a TCP probe. The broker closes its side too.
  for (let count = 0; count < 20; count++) await untilClosed(connect(tlsPort, '127.0.0.1').end());

  for (const [own, reason] of [
    [undefined, 'the client has no certificate'],
    [mallory, 'the certificate of the client is not trusted'],
  ] as const) {
    const pem = own && readFileSync(own.pemFile);
    await untilClosed(connectTls(tlsPort, '127.0.0.1', { ca: authority.certificate, cert: pem, key: pem }));
    await first.until(() => first.err.some((line) => line.includes(reason)));
  }

  await untilClosed(connect(tlsPort, '127.0.0.1').end('This is not the start of a handshake.'));
  await first.until(() => first.err.filter((line) => line.includes('TLS handshake failed')).length === 3);

  // Only the lock of the kernel is left then, as for a broker in another container.
  rmSync(join(folder, 'data/.lock'));
  for (const env of [off, {}]) {
    const second = newBroker('data', env, ['127.0.0.1:0', `127.0.0.1:${await reservePort()}`]);
    await second.until(() => second.out.length > 0 || second.child.exitCode !== null);
    assert.deepEqual(second.out, []);
    assert.equal(await second.ended, 1);
    assert.deepEqual(second.words(), [
      `caudal: log directory ${join(folder, 'data')} is in use by another broker`,
    ]);
  }

  await first.end('SIGKILL');
  const next = newBroker('data', off);
  await next.untilReady();
  for (const target of [['-b', plain], withTls(alice)]) {
    const { stdout } = await kcat([...target, '-C', '-t', 'orders', '-e', '-q']);
    assert.ok(stdout.toString() === `${[...small, ...large].join('\n')}\n`, 'all records, in order');
  }
  for (const args of [listTopics, ['topic', 'list', '--bootstrap-server', plain]]) {
    const { stdout, stderr } = await caudal(off, ...args);
    assert.match(stdout.toString(), /orders/);
    assert.equal(stderr, '');
  }
  const admin = get(`https://${next.address('admin')}/readyz`, { ca: authority.certificate, agent: false });
  const [response] = (await once(admin, 'response')) as [IncomingMessage];
  assert.equal(response.resume().statusCode, 200);
  const register = (own: Certified | undefined): Promise<{ readonly code: number }> =>
    callRegistry(next.address('registry'), 'POST /subjects/orders-value/versions', {
      ca: authority.certificate,
      ...(own && { key: own.key, cert: own.certificate }),
      body: { schema: '"string"' },
    });
  assert.equal((await register(alice)).code, 200);
  for (const own of [undefined, mallory])
    await assert.rejects(register(own), { code: /^(ERR_SSL_.*|ECONNRESET|EPIPE|EPROTO)$/ });
  assert.equal((await next.end('SIGTERM')).code, 0);
  for (const broker of [first, next]) {
    assert.deepEqual(broker.words(), []);
    assert.equal(broker.err.filter((line) => line.includes('experimental parts of Node are off')).length, 1);
    assert.ok(
      broker.log(
        'the lock of the data folder does not keep out Apache Kafka, or a broker on another machine',
      ),
    );
  }
});

test('another value than on or off stops each command', async () => {
  const { code, stderr } = await run(caudalCommand, ['--version'], { env: { CAUDAL_NODE_INTERNALS: 'no' } });
  assert.deepEqual([code, stderr], [2, 'caudal: CAUDAL_NODE_INTERNALS must be on or off, not "no"\n']);
});
