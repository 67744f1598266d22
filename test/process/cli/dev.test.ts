/** `caudal dev` with one broker: its text and JSON, its data folder, its console and demo, its requests, and how it ends. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test, type TestContext } from 'node:test';

import { brokerEnvironment, caudalCommand } from '../../support/caudal.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { patienceMs } from '../../support/patience.ts';
import { mustRun, removeFolder, temporaryFolder } from '../../support/process.ts';
import { reservePort } from '../../support/reserved-port.ts';
import { untilGone } from '../testing/library.ts';
import { root } from '../../support/repository.ts';

interface Printed {
  readonly bootstrapServers: string;
  readonly consoleUrl?: string;
  readonly schemaRegistryUrl?: string;
  readonly dataDir: string;
  readonly brokers: readonly [{ readonly pid: number }];
}

function dev(context: TestContext, ...args: string[]): CommandProcess {
  const child = spawn(caudalCommand, ['dev', ...args], { cwd: root, env: brokerEnvironment() });
  context.after(() => child.kill('SIGKILL'));
  return new CommandProcess(child, 'caudal dev', patienceMs);
}

async function printed(command: CommandProcess): Promise<Printed> {
  await command.until(() => command.out.length > 0);
  return JSON.parse(command.out[0]!) as Printed;
}

test('the printed commands work, Ctrl-C stops the broker cleanly, and the next start has the data', async (context) => {
  const folder = await temporaryFolder('dev');
  context.after(() => removeFolder(folder));
  for (const expected of [['hello'], ['hello', 'hello']]) {
    const command = dev(context, '--port', '0', '--data-dir', folder, '--topic', 'greetings=1');
    await command.until(() =>
      command.out.some((line) => line.startsWith('The console is at http://127.0.0.1:')),
    );
    assert.match(command.out[0]!, /^caudal ready kafka=127\.0\.0\.1:\d+ admin=\S+ registry=\S+ data=/);
    const registryUrl = /^The schema registry is at (\S+)$/m.exec(command.out.join('\n'))![1]!;
    assert.equal(await (await fetch(`${registryUrl}/subjects`)).text(), '[]');
    const pasted = command.out.filter((line) => line.startsWith('  ')).join('\n');
    const { stdout } = await mustRun('bash', ['-e', '-o', 'pipefail', '-c', pasted], { cwd: root });
    assert.deepEqual(stdout.toString().match(/^hello$/gm), expected);
    // Another registry can write its topic, also one that the folder has from an earlier start.
    const kafka = /kafka=(\S+)/.exec(command.out[0]!)![1]!;
    await mustRun('bash', ['-c', 'echo noop | "$0" produce _schemas -b "$1"', caudalCommand, kafka]);
    command.child.kill('SIGINT');
    assert.equal(await command.ended, 0);
    assert.match(command.err.join('\n'), /broker stops/);
  }
});

test('--output json prints one line; the broker runs without stdin, and SIGTERM removes its folder', async (context) => {
  const command = dev(context, '--port', '0', '--output', 'json', '--topic', 'orders=2');
  command.child.stdin!.end();
  const { bootstrapServers, consoleUrl, dataDir, brokers } = await printed(command);
  assert.match(await (await fetch(`${consoleUrl}api/v1/cluster`)).text(), /"isCaudal":true/);
  assert.match(await (await fetch(`${consoleUrl}api/v1/session`)).text(), /"clusterName":"caudal dev"/);
  const list = ['topic', 'list', '--output', 'name', '--bootstrap-server', bootstrapServers];
  assert.equal((await mustRun(caudalCommand, list)).stdout.toString(), 'orders\n');
  command.child.kill('SIGTERM');
  assert.deepEqual([await command.ended, command.out.length], [0, 1]);
  await untilGone([brokers[0].pid], dataDir);
});

test('the failure of a single broker ends the command with exit code 1', async (context) => {
  const command = dev(context, '--port', '0', '--output', 'json', '--no-console', '--no-registry');
  const { brokers, consoleUrl, schemaRegistryUrl } = await printed(command);
  assert.deepEqual([consoleUrl, schemaRegistryUrl], [undefined, undefined]);
  process.kill(brokers[0].pid, 'SIGKILL');
  assert.equal(await command.ended, 1);
  assert.equal(command.err.at(-1), 'caudal: broker 1 has ended (SIGKILL)');
});

test('a port that is in use ends the command with the reason', async (context) => {
  const port = await reservePort();
  const server = createServer().listen(port, '127.0.0.1');
  context.after(() => server.close());
  await once(server, 'listening');
  for (const args of [['--port'], ['--port', '0', '--console-port'], ['--port', '0', '--registry-port']]) {
    const command = dev(context, ...args, String(port));
    assert.equal(await command.ended, 1);
    assert.match(command.err.join('\n'), /^caudal: .*EADDRINUSE.*, or choose /m);
  }
});

test('--demo has history, aborted records, lagging groups, dead letters and Avro, and continues on the same folder', async (context) => {
  const folder = await temporaryFolder('demo');
  context.after(() => removeFolder(folder));
  const counts: number[] = [];
  for (const isFirst of [true, false]) {
    const command = dev(context, '--port=0', '--data-dir', folder, '--output=json', '--demo', '--no-console');
    const { bootstrapServers, schemaRegistryUrl } = await printed(command);
    const ask = async (...args: string[]): Promise<string> =>
      (await mustRun(caudalCommand, [...args, '--bootstrap-server', bootstrapServers])).stdout.toString();
    const payments = async (...more: string[]): Promise<number> =>
      (await ask('consume', 'payments', '--from=start', '--exit', ...more)).match(/"paymentId":\d{19},/g)!
        .length;
    counts.push(await payments());
    assert.equal(
      await (await fetch(`${schemaRegistryUrl}/subjects/shipments-value/versions`)).text(),
      '[1,2]',
    );
    if (isFirst) {
      assert.ok((await payments('--read-committed')) < counts[0]! * 0.99);
      const groups = JSON.parse(await ask('group', 'describe', 'analytics', 'shipping', '--output=json')) as {
        readonly totalLag: number;
        readonly retention: readonly object[];
      }[];
      assert.deepEqual(
        groups.map(({ totalLag, retention }) => [totalLag > 1000, retention.length]),
        [
          [true, 4],
          [false, 0],
        ],
      );
      const { clients } = JSON.parse(await ask('client', 'list', '--topic=orders', '--output=json')) as {
        readonly clients: readonly { readonly clientId: string }[];
      };
      assert.ok(clients.some(({ clientId }) => clientId === 'fraud-check-0'));
      const shipments = await ask(
        'consume',
        'shipments',
        '--from=start',
        '--exit',
        `--schema-registry=${schemaRegistryUrl}`,
      );
      assert.match(shipments, /^\{"orderId":\d{19},.*"shippedAt":"[^"]+"\}$/m);
      assert.match(shipments, /"weightGrams":\d+\}$/m);
      assert.match(await ask('consume', 'page-views', '--max=1'), /^GET /);
      assert.match(
        await ask('consume', 'dlq.mails', '--from=start', '--max=1', '--format=%h'),
        /__dlq.errors.group=mailer,/,
      );
    }
    command.child.kill('SIGINT');
    assert.equal(await command.ended, 0);
    assert.doesNotMatch(command.err.join('\n'), /^caudal: /m);
  }
  assert.ok(counts[0]! > 1000 && counts[1]! >= counts[0]! && counts[1]! < counts[0]! * 1.1, counts.join());
});

test('--control answers an invalid request with an error, and ends when stdin is closed', async (context) => {
  const command = dev(context, '--port', '0', '--output', 'json', '--control');
  const requests = [
    'kill 1',
    '{"id":"a","action":"kill","broker":2}',
    '{"id":"b","action":"kill","broker":1}',
  ];
  command.child.stdin!.write(`${requests.join('\n')}\n`);
  await command.until(() => command.out.length === 4);
  assert.deepEqual(
    command.out.slice(1).map((line): unknown => JSON.parse(line)),
    [
      { error: 'a request is a JSON object whose action is one of kill, pause, resume, restart' },
      { id: 'a', error: 'broker must be a number, 1 to 1' },
      { id: 'b' },
    ],
  );
  command.child.stdin!.end();
  assert.equal(await command.ended, 0);
});

test('wrong usage ends with exit code 2', async (context) => {
  for (const [args, message] of [
    [['--brokers', '2'], /1, 3 or 5/],
    [['--control'], /needs --output json/],
    [['--port', '0', '--topic-config', 'orders:retention.ms=1'], /a NAME of --topic/],
  ] as const) {
    const command = dev(context, ...args);
    assert.equal(await command.ended, 2);
    assert.match(command.err.join(), message);
  }
});
