// Health checks and init containers run before the broker does. The translated tools wait and fail like the official ones.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, test } from 'node:test';

import { caudalPeer } from '../../../support/caudal.ts';
import { reservePort } from '../../../support/reserved-port.ts';
import { passwordLogin, scramArguments } from '../../../support/sasl.ts';
import { RunningCommand } from '../../../support/package/caudal-command.ts';
import { Comparison } from './comparison.ts';

let tools: Comparison;
before(async () => {
  tools = await Comparison.start();
});
after(() => tools.close());

function propertiesFile(name: string, settings: Readonly<Record<string, string>>): string {
  const file = join(dirname(tools.broker.logFile), name);
  writeFileSync(
    file,
    Object.entries(settings)
      .map(([key, value]) => `${key}=${value}\n`)
      .join(''),
  );
  return file;
}

test('without a broker, the tools end with the exit codes of the official ones', async () => {
  const absent = `--bootstrap-server 127.0.0.1:${await reservePort()}`;
  const file = propertiesFile('short', { 'default.api.timeout.ms': '200', 'request.timeout.ms': '200' });
  const short = `${absent} --command-config ${file}`;
  const tidy = (text: string): string => text.replace(/(?<=node assignment\.|failed due to).*/, '');
  assert.match(
    await tools.same(1, `kafka-topics ${short} --list`, { tidy }),
    /Timed out waiting for a node assignment/,
  );
  await tools.same(1, `kafka-cluster cluster-id ${short}`, { stderr: /TimeoutException/ });
  await tools.same(1, `kafka-configs ${short} --describe --topic t`, { stderr: /TimeoutException/ });
  await tools.same(1, `kafka-broker-api-versions ${absent}`, {
    stderr: /Request METADATA failed on brokers/,
  });
  await tools.same(0, `kafka-consumer-groups ${absent} --list --timeout 200`, { tidy });
  await tools.same(0, `kafka-console-consumer ${absent} --topic t --group g --timeout-ms 200`, {
    stderr: /total of 0/,
  });
  await tools.same(0, `kafka-console-producer ${absent} --topic t`);
  await tools.same(1, `kafka-console-producer ${absent} --topic t --sync --max-block-ms 200`, {
    input: 'x\n',
  });
});

test('kafka-topics, the producer and the consumer wait for a broker that starts later', async (context) => {
  const late = await caudalPeer();
  context.after(() => late.remove());
  const commands = [
    'topics --create --topic late',
    'console-producer --topic auto',
    'console-consumer --topic auto --from-beginning --max-messages 1',
  ].map(
    (line) =>
      new RunningCommand('', tools.words(`kafka-tool kafka-${line} --bootstrap-server ${late.bootstrap}`)),
  );
  commands[1]!.child.stdin!.end('first\n');
  for (const command of commands)
    await command.untilRead('its warning', () => command.stderr.includes('waiting for a broker'));
  await late.start();
  for (const command of commands) assert.deepEqual(await command.end(), [0, null], command.stderr);
  assert.deepEqual(
    commands.map(({ stdout }) => stdout),
    ['Created topic late.\n', '', 'first\n'],
  );
});

test('a SCRAM user of kafka-configs logs in with --command-config, and a wrong password fails at once', async (context) => {
  const broker = await caudalPeer({
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT',
      'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    },
    args: scramArguments('admin', 'secret'),
  });
  context.after(() => broker.remove());
  await broker.start();
  const login = (name: string, password: string): string => {
    const settings = {
      'security.protocol': 'SASL_PLAINTEXT',
      ...passwordLogin('SCRAM-SHA-512', name, password),
    };
    return `--bootstrap-server ${broker.bootstrap} --command-config ${propertiesFile(name, settings)}`;
  };
  const user = '--user alice --add-config SCRAM-SHA-256=[password=other],SCRAM-SHA-512=[password=a=b,c]';
  const added = await tools.ours(`kafka-configs ${login('admin', 'secret')} --alter ${user}`);
  assert.equal(added.exit, 0, added.stderr);
  await tools.same(0, `kafka-topics ${login('alice', 'a=b,c')} --create --topic SIDE-secure`);
  const wrong = `kafka-topics ${login('alice', 'wrong')} --list`;
  await tools.same(1, wrong, { tidy: (text) => text.replace(/ : .*/, '') });
  assert.doesNotMatch((await tools.ours(wrong)).stderr, /waiting for a broker/);
  await tools.same(0, `kafka-console-consumer ${login('alice', 'wrong')} --topic t`, {
    stderr: /total of 0 messages/,
  });
});
