/** The command line points from the names of Kafka's tools to `caudal kafka-tool`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { kafkaToolNames } from './kafka-tools/names.ts';
import { buildProgram, type Runs } from './program.ts';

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
