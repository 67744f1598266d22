/** Answers the words that people know from other tools with our form. They are no options, so `--help` stays short. */
import type { Command } from 'commander';

/** Our form, and the options of other tools that mean it. A form counts only for a command that has its option. */
const foreignOptions: Readonly<Record<string, readonly string[]>> = {
  '--bootstrap-server': ['--brokers', '--broker', '--broker-list', '--bootstrap', '--server', '--zookeeper'],
  '--command-config': ['--consumer.config', '--producer.config'],
  '--config': ['--add-config', '--topic-config', '--set'],
  '--from start': ['--from-beginning', '--beginning', '--earliest'],
  '--from offset:N': ['--offset'],
  '--key-delimiter': ['--key-separator'],
  '--max': ['--max-messages', '--num', '--count', '--limit'],
  '--output json': ['--json'],
  '--read-committed': ['--isolation-level'],
  '--replication-factor': ['--replicas'],
  '--yes': ['--force'],
};

const consumeInGroup =
  'this command joins no consumer group; use `caudal kafka-tool kafka-console-consumer --group`, or --share-group for a queue';

/** True if the first argument of the command is the topic or group that `flag` would name. */
function takesAsArgument(command: Command, flag: string): boolean {
  const [argument] = command.registeredArguments;
  const noun = { '-t': 'topic', '-g': 'group' }[flag] ?? flag.slice(2);
  return argument !== undefined && [argument.name(), command.parent?.name()].includes(noun);
}

/** Returns advice for an option that the command does not know. `path` is its full name, such as `caudal topic`. */
export function adviceFor(command: Command, path: string, flag: string): string | undefined {
  const verb = command.commands.find((one) => `--${one.name()}` === flag);
  if (verb !== undefined) return `use \`${path} ${verb.name()}\``;
  if (command.commands.length > 0 && ['-b', '--bootstrap-server', '--profile'].includes(flag))
    return `put it after the whole command, as in \`caudal topic list ${flag} ...\``;
  if (takesAsArgument(command, flag)) return `give the name without it: \`${path} NAME\``;
  if (command.name() === 'consume' && ['--group', '-g', '-G'].includes(flag)) return consumeInGroup;
  const form = Object.keys(foreignOptions).find((ours) => foreignOptions[ours]!.includes(flag));
  const hasForm = form !== undefined && command.options.some(({ long }) => long === form.split(' ')[0]);
  return hasForm ? `use ${form}` : undefined;
}

/** Turns `caudal version` and `caudal help topic` into the options that they mean. */
export function withoutHabits(argv: readonly string[]): readonly string[] {
  if (argv[0] === 'version') return ['--version'];
  if (argv[0] !== 'help') return argv;
  // Only the names of commands stay. An option could take --help as its value, and the command would run.
  return [...argv.slice(1, 3).filter((word) => !word.startsWith('-')), '--help'];
}
