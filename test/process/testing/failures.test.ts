/** `startBroker` when something fails: options, a broker, the supervisor or the test process. Nothing is left, and nothing collides. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { after, test } from 'node:test';

import type { StartBrokerOptions } from '../../../cli/testing/testing.ts';
import { CommandProcess } from '../../support/command-process.ts';
import { inCi } from '../../support/length.ts';
import { patienceMs } from '../../support/patience.ts';
import { removeFolder, temporaryFolder } from '../../support/process.ts';
import { isAlive, parentOf } from '../../support/process-state.ts';
import { clientOf, libraryUrl, start, untilGone, withAdmin } from './library.ts';

const folder = await temporaryFolder('testing');
process.env['TMPDIR'] = folder;
after(() => removeFolder(folder));
const temporaryFolders = (): string[] => readdirSync(folder).filter((name) => name.startsWith('caudal-dev-'));

test('invalid options reject with the reason, and leave no folder', async () => {
  const cases: readonly (readonly [unknown, string, RegExp])[] = [
    [{ topic: {} }, 'TypeError', /topic is not one of brokers, topics/],
    [{ topics: ['orders'] }, 'TypeError', /topics must be an object/],
    [{ topics: { a: { partition: 2 } } }, 'TypeError', /topic a: partition is not one of/],
    [{ topics: { 'a=b': 1 } }, 'TypeError', /"a=b" is not a valid name/],
    [{ users: { ada: undefined } }, 'TypeError', /the value of ada must be/],
    [{ brokers: 2 }, 'RangeError', /1, 3 or 5/],
    [{ topics: { orders: 0 } }, 'BrokerError', /^topic orders: "0" is not a number of partitions/],
    [{ topics: { 'a b': 1 } }, 'BrokerError', /INVALID_TOPIC_EXCEPTION/],
    [{ users: { ada: '' } }, 'BrokerError', /the password is empty/],
    [{ settings: { listeners: 'PLAINTEXT://127.0.0.1:0' } }, 'BrokerError', /listeners is set by/],
    [{ settings: { 'num.partitions': 'many' } }, 'BrokerError', /^broker 1 did not start .*num\.partitions/],
    [
      { brokers: 3, settings: { 'num.partitions': 'many' } },
      'BrokerError',
      /did not start .*num\.partitions/,
    ],
    [{ timeoutMs: 1 }, 'BrokerError', /was not ready within 1 ms/],
  ];
  for (const [options, name, message] of cases) {
    await assert.rejects(start(options as StartBrokerOptions), { name, message }, JSON.stringify(options));
    assert.deepEqual(temporaryFolders(), []);
  }
});

test('a broker that fails rejects untilStopped and stop, with the end of its log', async () => {
  const kafka = await start();
  process.kill(kafka.broker(1).pid!, 'SIGKILL');
  const error = {
    name: 'BrokerError',
    message: /^broker 1 has ended \(SIGKILL\); its log ends with:\n.*"level"/,
  };
  await assert.rejects(kafka.untilStopped(), error);
  assert.equal(kafka.broker(1).pid, undefined);
  await assert.rejects(kafka.stop(), error);
  assert.equal(existsSync(kafka.dataDir), false);
});

test('a killed supervisor leaves no paused broker and no folder, and each call rejects', async () => {
  const kafka = await start();
  const pid = kafka.broker(1).pid!;
  await kafka.broker(1).pause();
  process.kill(parentOf(pid), 'SIGKILL');
  const error = { name: 'BrokerError', message: 'caudal dev has ended (SIGKILL)' };
  await assert.rejects(kafka.broker(1).resume(), error);
  await assert.rejects(kafka.stop(), error);
  await untilGone([pid], kafka.dataDir);
});

/** Starts a broker in another test process, and runs `then` there. */
async function otherProcess(
  then: string,
): Promise<{ user: CommandProcess; pids: number[]; dataDir: string }> {
  const program = `
    import { startBroker } from ${JSON.stringify(libraryUrl)};
    const kafka = await startBroker({ timeoutMs: ${patienceMs} });
    await kafka.broker(1).pause();
    console.log(JSON.stringify([kafka.broker(1).pid, kafka.dataDir]));
    for await (const _ of process.stdin);
    ${then}`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', program]);
  const user = new CommandProcess(child, 'test process', patienceMs);
  await user.until(() => user.out.length > 0);
  const [pid, dataDir] = JSON.parse(user.out[0]!) as [number, string];
  const pids = [pid, parentOf(pid)];
  assert.ok(pids.every(isAlive) && existsSync(dataDir));
  return { user, pids, dataDir };
}

test('a killed test process leaves no paused broker, no supervisor and no folder', async () => {
  const { user, pids, dataDir } = await otherProcess('');
  user.child.kill('SIGKILL');
  await untilGone(pids, dataDir);
});

test('a test process that never calls stop ends normally, also after a failure of its broker', async () => {
  const { user, pids, dataDir } = await otherProcess(`
    process.kill(kafka.broker(1).pid, 'SIGKILL');
    while (kafka.broker(1).pid !== undefined) await new Promise((resolve) => setTimeout(resolve, 10));`);
  user.child.stdin!.end();
  assert.deepEqual([await user.ended, user.err], [0, []]);
  await untilGone(pids, dataDir);
});

test('variables of the program under test do not reach the broker', async (context) => {
  const variables = {
    CAUDAL_OF_MY_APP: '1',
    KAFKA_LISTENERS: 'nonsense',
    NODE_OPTIONS: '--require=./missing.cjs',
  };
  Object.assign(process.env, variables);
  context.after(() => Object.keys(variables).forEach((name) => delete process.env[name]));
  await using kafka = await start();
  assert.ok(isAlive(kafka.broker(1).pid!));
});

test('many brokers that start at once each have only their own topic', async () => {
  await using all = new AsyncDisposableStack();
  const names = Array.from({ length: inCi(6, 20) }, (_, index) => `topic-${index}`);
  const found = await Promise.all(
    names.map(async (name) => {
      const kafka = all.use(await start({ topics: { [name]: 1 } }));
      return (await withAdmin(clientOf(kafka.addresses), (admin) => admin.listTopics())).join();
    }),
  );
  assert.deepEqual(found, names);
});
