// The process of the broker: its ready line, a graceful shutdown with open connections, a second signal, and failed starts. Each of
// them prints one line and exits with a non-zero code.

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { atOnceMs, longWaitMs } from '../../support/patience.ts';
import { WireClient } from '../../support/wire/client.ts';
import { BrokerCommand, type CommandOptions } from '../../support/brokers/broker-command.ts';

function folderFor(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'caudal-process-'));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function started(context: TestContext, options: CommandOptions): Promise<BrokerCommand> {
  const command = await BrokerCommand.start(options);
  context.after(() => command.child.kill('SIGKILL'));
  return command;
}

function tcp(address: string): Promise<net.Socket> {
  const [host, port] = address.split(':');
  return new Promise((resolve, reject) => {
    const socket = net.connect(Number(port), host, () => resolve(socket));
    socket.once('error', reject);
  });
}

/** Returns a client with a pending Fetch of 60 s on an empty topic. */
async function longPoll(address: string): Promise<WireClient> {
  const client = await WireClient.connect(address);
  await client.createTopic(`quiet-${Math.random().toString(36).slice(2)}`);
  const topic = `waited-${Math.random().toString(36).slice(2)}`;
  await client.createTopic(topic);
  client.fetch(topic, { offset: 0, maxWaitMs: 60_000 }).catch(() => undefined);
  return client;
}

test('a timer that is left does not keep a stopped broker alive', async (context) => {
  const env = { NODE_OPTIONS: `--import=data:text/javascript,setTimeout(Boolean,${longWaitMs})` };
  const broker = await started(context, { dataDir: folderFor(context), env });
  const { code, tookMs } = await broker.end('SIGTERM');
  assert.equal(code, 0);
  assert.ok(tookMs < atOnceMs, `${tookMs} ms`);
});

test('prints one ready line with the actual addresses', async (context) => {
  const dataDir = join(folderFor(context), 'data');
  const command = await started(context, { dataDir });
  assert.equal(command.out.length, 1);
  assert.match(
    command.out[0]!,
    /^caudal ready kafka=127\.0\.0\.1:[1-9]\d* admin=127\.0\.0\.1:[1-9]\d* data=\S+$/,
  );
  assert.ok(command.out[0]!.endsWith(` data=${dataDir}`));
  const client = await WireClient.connect(command.address('kafka'));
  await client.createTopic('first');
  await client.close();
  const answer = await fetch(`http://${command.address('admin')}/readyz`);
  assert.equal(answer.status, 200);
  const { state } = (await answer.json()) as { state: string };
  assert.equal(state, 'ok');
  assert.deepEqual(command.words(), []);
});

for (const signal of ['SIGINT', 'SIGTERM'] as const)
  test(`${signal} shuts the broker down gracefully without waiting for clients`, async (context) => {
    const dataDir = join(folderFor(context), 'data');
    const command = await started(context, { dataDir });
    const kafka = command.address('kafka');
    const idle = await tcp(kafka);
    const halfFrame = await tcp(kafka);
    halfFrame.write(Buffer.from([0, 0, 1, 0, 0, 3]));
    const waiting = await longPoll(kafka);
    const agent = new Agent({ keepAlive: true });
    await new Promise<void>((resolve, reject) => {
      const request = get(`http://${command.address('admin')}/livez`, { agent }, (answer) => {
        answer.resume().once('end', resolve);
      });
      request.once('error', reject);
    });
    const admin = await tcp(command.address('admin'));
    for (const socket of [idle, halfFrame, admin]) socket.on('error', () => undefined);
    const { code, tookMs } = await command.end(signal);
    assert.equal(code, 0, command.err.join('\n'));
    assert.ok(tookMs < atOnceMs, `${tookMs} ms`);
    assert.deepEqual(command.words(), []);
    assert.equal(command.log('broker stops')?.['reason'], signal);
    agent.destroy();
    for (const socket of [idle, halfFrame, admin]) socket.destroy();
    await waiting.close().catch(() => undefined);

    const next = await started(context, { dataDir });
    assert.equal(next.log('broker serves')?.['wasClean'], true);
    const firstStarts = [command, next].map((one) => one.log('broker serves')?.['isFirstStart']);
    assert.deepEqual(firstStarts, [true, false]);
    assert.equal((await next.end('SIGTERM')).code, 0);
  });

test('without --node-id, the broker uses the ID in its data folder; settings/check reports invalid settings', async (context) => {
  const dataDir = folderFor(context);
  const first = await started(context, { dataDir, words: ['--node-id', '7'] });
  first.child.kill('SIGTERM');
  assert.equal(await first.ended, 0);
  const second = await started(context, { dataDir });
  const answer = await fetch(`http://${second.address('admin')}/v1/broker`);
  assert.equal(((await answer.json()) as { nodeId: number }).nodeId, 7);
  const check = await fetch(`http://${second.address('admin')}/v1/settings/check`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      settings: { 'num.partitions': 'many', 'log.retention.hous': '1', 'log.dirs': '/x' },
    }),
  });
  const { problems } = (await check.json()) as { problems: string[] };
  assert.equal(problems.length, 2, problems.join('\n'));
  assert.match(problems.join('\n'), /num\.partitions[^]*log\.retention\.hours/);
});

test('a second signal ends the process immediately with exit code 130', async (context) => {
  const command = await started(context, { dataDir: join(folderFor(context), 'data') });
  const waiting = await longPoll(command.address('kafka'));
  // The same signal twice within 300 ms would count as one.
  command.child.kill('SIGTERM');
  await command.until(() => command.log('broker stops') !== undefined);
  // The exit code of a graceful shutdown is 0.
  assert.equal((await command.end('SIGINT')).code, 130);
  await waiting.close().catch(() => undefined);
});

test('with CAUDAL_QUICKSTART, the broker prints three example commands', async (context) => {
  const dataDir = join(folderFor(context), 'data');
  const command = await started(context, { dataDir, env: { CAUDAL_QUICKSTART: '1' } });
  await command.until(() => command.out.length >= 5);
  const lines = command.out.slice(2);
  assert.equal(lines.length, 3);
  assert.match(lines[0]!, /^ {2}echo hello \| bin\/caudal produce \S+ --bootstrap-server 127\.0\.0\.1:\d+$/);
  assert.match(lines[1]!, /^ {2}bin\/caudal consume \S+ .*--bootstrap-server 127\.0\.0\.1:\d+$/);
  assert.equal(lines[2]!.trim(), `curl -s http://${command.address('admin')}/metrics`);
  const curled = await fetch(lines[2]!.trim().split(' ').at(-1)!);
  assert.match(await curled.text(), /^caudal_build_info\{/m);
});

interface FailedStart {
  readonly name: string;
  readonly message: RegExp;
  /** Prepares the failure in an empty folder, and returns the options for the broker. */
  readonly make: (context: TestContext, folder: string) => CommandOptions | Promise<CommandOptions>;
}

async function takenPort(context: TestContext): Promise<string> {
  const server = net.createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  context.after(() => server.close());
  return `127.0.0.1:${(server.address() as net.AddressInfo).port}`;
}

const withFile = (folder: string, name: string, text: string): CommandOptions => {
  const dataDir = join(folder, 'data');
  mkdirSync(dataDir, { recursive: true });
  writeFileSync(join(dataDir, name), text);
  return { dataDir };
};

const failedStarts: readonly FailedStart[] = [
  {
    name: 'the Kafka port is in use',
    message: /cannot listen on 127\.0\.0\.1:\d+: EADDRINUSE/,
    make: async (context, folder) => ({ dataDir: join(folder, 'data'), listener: await takenPort(context) }),
  },
  {
    name: 'the admin port is in use',
    message: /cannot listen on the admin address 127\.0\.0\.1:\d+: EADDRINUSE/,
    make: async (context, folder) => ({ dataDir: join(folder, 'data'), admin: await takenPort(context) }),
  },
  {
    name: 'another broker uses the data folder',
    message: /\/data is in use by another broker/,
    make: async (context, folder) => {
      const dataDir = join(folder, 'data');
      await started(context, { dataDir });
      return { dataDir };
    },
  },
  {
    name: 'the data folder is a file',
    message: /\/file cannot be used: /,
    make: (_, folder) => {
      writeFileSync(join(folder, 'file'), '');
      return { dataDir: join(folder, 'file') };
    },
  },
  {
    name: 'the data folder is not writable',
    message: /\/mine\/data cannot be used: EACCES/,
    make: (_, folder) => {
      mkdirSync(join(folder, 'mine'), { mode: 0o555 });
      // Root may write to every folder, so it starts the broker as another user.
      return { dataDir: join(folder, 'mine', 'data'), ...(process.getuid?.() === 0 ? { uid: 65_534 } : {}) };
    },
  },
  {
    name: 'the data folder has a newer format',
    message: /has format 2; this release knows formats up to 1/,
    make: (_, folder) =>
      withFile(folder, 'meta.properties', 'version=2\ncluster.id=abcdefghijklmnopqrstuv\nnode.id=1\n'),
  },
  {
    name: 'the data folder has other files',
    message: /has photo\.jpg in it but no meta\.properties/,
    make: (_, folder) => withFile(folder, 'photo.jpg', 'x'),
  },
  {
    name: 'the data folder is empty, but the cluster ID is expected',
    message: /\/data has no data of cluster abc: /,
    make: (_, folder) => ({ dataDir: join(folder, 'data'), env: { CAUDAL_EXPECTED_CLUSTER_ID: 'abc' } }),
  },
  {
    name: 'the name of a setting is misspelled',
    message: /log\.retention\.hous.*log\.retention\.hours/,
    make: (_, folder) => ({
      dataDir: join(folder, 'data'),
      words: ['--set', 'log.retention.hous=1'],
    }),
  },
];

for (const { name, message, make } of failedStarts) {
  test(`the start fails with a message of one line: ${name}`, async (context) => {
    const folder = folderFor(context);
    const command = new BrokerCommand(await make(context, folder));
    context.after(() => command.child.kill('SIGKILL'));
    const code = await command.ended;
    assert.ok(code !== 0 && code !== null, `exit code ${code}`);
    const words = command.words();
    assert.equal(words.length, 1, words.join('\n'));
    assert.match(words[0]!, /^caudal: /);
    assert.match(words[0]!, message);
    assert.deepEqual(command.out, []);
  });
}
