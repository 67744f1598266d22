/** The command line answers the commands and options of other tools with our form. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { foreignCommands } from './habits.ts';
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

/** Returns what the parser prints for a command line that it refuses with this code. */
function refusalOf(line: string, code: string): string {
  const words = line.split(' ');
  const program = buildProgram({ tasks: {} } as Runs, words[0], words[1]);
  let message = '';
  for (const { command } of allCommands(program))
    command.configureOutput({ writeErr: (text) => void (message += text) });
  assert.throws(() => program.parse(words, { from: 'user' }), { code: `commander.${code}` }, line);
  return message;
}

test('a command of another tool is answered with our form', () => {
  for (const [line, form] of [
    ['check-move', 'cluster check-move'],
    ['user create ada --password secret', 'user set-password'],
    ['cluster health', 'cluster status'],
    ['group lag billing', 'group describe'],
    ['topic consume orders', 'consume'],
    ['topic truncate orders', 'topic delete-records NAME --before end'],
    ['broker decommission 1', 'broker drain'],
  ] as const) {
    const message = refusalOf(line, 'unknownCommand');
    assert.ok(message.includes(`'; use \`caudal ${form}\`; see`), message);
  }
});

test('each of our forms exists, and each habit that means it gets it as the answer', () => {
  const commands = allCommands(buildProgram({ tasks: {} } as Runs));
  for (const [form, habits] of Object.entries(foreignCommands)) {
    const { command } = commands.findLast(({ path }) => `caudal ${form} `.startsWith(`${path} `))!;
    assert.equal(command.commands.length > 0, form === 'schema', form);
    if (command.name() !== 'kafka-tool')
      for (const flag of form.match(/--[\w-]+/g) ?? [])
        assert.ok(
          command.options.some(({ long }) => long === flag),
          form,
        );
    for (const habit of habits) {
      const message = refusalOf(habit, /(^| )-/.test(habit) ? 'unknownOption' : 'unknownCommand');
      assert.ok(message.includes(`use \`caudal ${form}\``), message);
    }
  }
});

test('the start position of kcat and rpk is answered with --from', () => {
  assert.match(refusalOf('consume t -o beginning', 'invalidArgument'), /for a start position, use --from;/);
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
    ['acl allow --user ada', '`caudal acl allow PRINCIPAL`'],
    ['acl allow --allow-principal User:ada', '`caudal acl allow PRINCIPAL`'],
    ['user delete --user ada', '`caudal user delete NAME`'],
    ['user set-password ada --password=secret', "'--password'; use --password-file;"],
    ['group reset g --to-earliest', 'use --to earliest;'],
    ['group reset g --to-offset 5', 'use --to offset:N;'],
    ['group reset g --shift-by 5', 'use --to shift:N;'],
    ['group reset g --to latest --dry-run', 'that is the default'],
    ['group --reset-offsets', 'use `caudal group reset`'],
    ['consume t --to-offset 5', 'use --until;'],
    ['consume t -c 5', 'use --max;'],
  ] as const) {
    const message = refusalOf(line, 'unknownOption');
    assert.ok(message.includes(advice), message);
  }
});
