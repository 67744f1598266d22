/** The command line points from the names of Kafka's tools to `caudal kafka-tool`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { kafkaToolNames } from './kafka-tools/names.ts';
import { allCommands, buildProgram, type Runs } from './program.ts';

test("the name of one of Kafka's tools, used as a command, points to `caudal kafka-tool`", () => {
  for (const name of kafkaToolNames)
    for (const word of [name, `${name}.sh`])
      assert.throws(() => buildProgram({} as Runs, word), {
        name: 'UsageError',
        message: `unknown command '${word}'; use \`caudal kafka-tool ${name}\` with the same arguments`,
      });
  assert.equal(buildProgram({} as Runs, 'kafka-tool').commands[0]?.name(), 'kafka-tool');
});

test('a mistyped subcommand gets a suggestion, also if its command can run alone', () => {
  for (const [line, intended] of [
    ['broker descibe 1', 'describe'],
    ['broker descibe 1 --all', 'describe'],
    ['operator relase', 'release'],
    ['topic descibe orders', 'describe'],
  ] as const) {
    const words = line.split(' ');
    const program = buildProgram({ tasks: {} } as Runs, words[0], words[1]);
    let message = '';
    program.commands[0]!.configureOutput({ writeErr: (text) => void (message += text) });
    assert.throws(() => program.parse(words, { from: 'user' }), { code: 'commander.unknownCommand' });
    assert.ok(message.includes(`unknown command '${words[1]}' (Did you mean ${intended}?)`), message);
  }
});

test('`caudal check-move` points to `caudal cluster check-move`', () => {
  assert.throws(() => buildProgram({} as Runs, 'check-move'), {
    name: 'UsageError',
    message: "unknown command 'check-move'; use `caudal cluster check-move`",
  });
});

test('an option of another tool is answered with our form, if the command has one', () => {
  for (const [line, advice] of [
    ['consume t --from-beginning', "'--from-beginning'; use --from start;"],
    ['consume t --max-messages 1', 'use --max;'],
    ['consume t --group g', 'kafka-console-consumer --group'],
    ['consume -t t', '`caudal consume NAME`'],
    ['produce --topic t', '`caudal produce NAME`'],
    ['topic create --topic t', '`caudal topic create NAME`'],
    ['group describe --group g', '`caudal group describe NAME`'],
    ['topic list --brokers=a:1', "'--brokers'; use --bootstrap-server;"],
    ['topic --list', 'use `caudal topic list`'],
    ['-b a:1 topic list', 'put it after the whole command'],
    ['topic list --from-beginning', "'--from-beginning'; see"],
  ] as const) {
    const words = line.split(' ');
    const program = buildProgram({ tasks: {} } as Runs, words[0], words[1]);
    let message = '';
    for (const { command } of allCommands(program))
      command.configureOutput({ writeErr: (text) => void (message += text) });
    assert.throws(() => program.parse(words, { from: 'user' }), { code: 'commander.unknownOption' });
    assert.ok(message.includes(advice), message);
  }
});
