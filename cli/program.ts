/**
 * Defines the command line: all commands with their options. Each command loads its code only when it runs, so `--help` and short
 * commands start quickly.
 */
import { Command, type CommanderError, Help } from 'commander';

import { aclCommand } from './commands/access/acl.ts';
import { brokerCommand, type RunBroker } from './commands/broker.ts';
import { checkCommand } from './commands/check.ts';
import { clientCommand } from './commands/access/client.ts';
import { clusterCommand } from './commands/cluster.ts';
import { compareCommand } from './commands/migration/compare.ts';
import { completionCommand } from './commands/completion.ts';
import { consoleCommand } from './commands/console.ts';
import { consumeCommand } from './commands/consume.ts';
import { convertCommand } from './commands/convert.ts';
import { debugCommand } from './commands/debug/debug.ts';
import { devCommand } from './commands/dev.ts';
import { featureCommand } from './commands/feature.ts';
import { groupCommand } from './commands/group.ts';
import { importKafkaLogsCommand, type RunKafkaImport } from './commands/import-kafka-logs.ts';
import { kafkaToolCommand } from './commands/kafka-tool.ts';
import { keptCommand } from './commands/kept/kept.ts';
import { loginCommand, logoutCommand, tokenCommand } from './commands/access/login.ts';
import { mirrorCommand } from './commands/migration/mirror.ts';
import { operatorCommand, type RunOperator } from './commands/operator.ts';
import type { RunTasks } from './commands/operator-tasks.ts';
import { produceCommand } from './commands/produce.ts';
import { profileCommand } from './commands/profile.ts';
import { repairCommand, type RunRepair } from './commands/repair/repair.ts';
import { quorumCommand, type RunQuorumRecovery } from './commands/quorum.ts';
import { quotaCommand } from './commands/access/quota.ts';
import { restoreCommand } from './commands/restore.ts';
import { schemaCommand } from './commands/schema/schema.ts';
import { topicCommand } from './commands/topic.ts';
import { transactionCommand } from './commands/transaction.ts';
import { userCommand } from './commands/access/user.ts';
import { withOurForm } from './habits.ts';
import { kafkaToolNamed, missingToolText } from './kafka-tools/names.ts';
import { UsageError } from './terminal/failure.ts';
import { version } from './version.ts';

/** Entry points of the broker and the operator. Each loads its code when it is called. */
export interface Runs {
  readonly broker: RunBroker;
  readonly operator: RunOperator;
  readonly tasks: RunTasks;
  readonly repair: RunRepair;
  readonly kafkaImport: RunKafkaImport;
  readonly quorumRecovery: RunQuorumRecovery;
}

const commands: Readonly<Record<string, (runs: Runs) => Command>> = {
  broker: (runs) => brokerCommand(runs.broker),
  dev: devCommand,
  console: consoleCommand,
  topic: topicCommand,
  group: groupCommand,
  client: clientCommand,
  transaction: transactionCommand,
  acl: aclCommand,
  user: userCommand,
  quota: quotaCommand,
  produce: produceCommand,
  consume: consumeCommand,
  schema: schemaCommand,
  cluster: clusterCommand,
  check: checkCommand,
  debug: debugCommand,
  mirror: mirrorCommand,
  compare: compareCommand,
  feature: featureCommand,
  restore: restoreCommand,
  kept: keptCommand,
  profile: profileCommand,
  login: loginCommand,
  logout: logoutCommand,
  token: tokenCommand,
  quorum: (runs) => quorumCommand(runs.quorumRecovery),
  repair: (runs) => repairCommand(runs.repair),
  operator: (runs) => operatorCommand(runs.operator, runs.tasks),
  'import-kafka-logs': (runs) => importKafkaLogsCommand(runs.kafkaImport),
  convert: convertCommand,
  'kafka-tool': kafkaToolCommand,
  completion: (runs) => completionCommand(() => buildProgram(runs)),
};

/**
 * If `firstWord` of the command line names a command, the program has only that one. Defining the others would delay its start.
 * Throws UsageError if it names a tool of Kafka.
 */
export function buildProgram(runs: Runs, firstWord = '', secondWord = ''): Command {
  const missing = missingToolText(firstWord);
  if (missing !== undefined) throw new UsageError(missing);
  const tool = kafkaToolNamed(firstWord);
  if (tool !== undefined)
    throw new UsageError(
      `unknown command '${firstWord}'; use \`caudal kafka-tool ${tool}\` with the same arguments`,
    );
  const program = new Command('caudal')
    .description('a log broker that speaks the Kafka protocol, and its tools')
    .version(version, '-V, --version', 'print the version');
  if (Object.hasOwn(commands, firstWord)) {
    const command = commands[firstWord]!(runs);
    program.addCommand(isUnknownSubcommand(command, secondWord) ? withoutAction(command) : command);
  } else {
    for (const define of Object.values(commands)) program.addCommand(define(runs));
  }
  // `caudal broker` has its own --config. It would take that of `caudal broker alter`, unless options belong to the word before them.
  if (firstWord === 'broker' && secondWord === 'alter')
    for (const command of [program, ...program.commands]) command.enablePositionalOptions();
  for (const { command, path } of allCommands(program)) configure(command, path);
  return program;
}

const isUnknownSubcommand = (command: Command, word: string): boolean =>
  /^\w/.test(word) &&
  command.commands.length > 0 &&
  command.registeredArguments.length === 0 &&
  !command.commands.some((child) => child.name() === word || child.aliases().includes(word));

/** Commander suggests a similar subcommand only if the command cannot run alone, as `caudal broker` and `caudal operator` can. */
function withoutAction(command: Command): Command {
  const group = new Command(command.name()).description(command.description());
  for (const child of command.commands) group.addCommand(child);
  return group;
}

/** Returns `command` and all its subcommands, each with its full name, such as `caudal topic create`. */
export function allCommands(command: Command, before = ''): { command: Command; path: string }[] {
  const path = before === '' ? command.name() : `${before} ${command.name()}`;
  return [{ command, path }, ...command.commands.flatMap((child) => allCommands(child, path))];
}

const plainHelp = new Help();

/** Makes usage errors print one line that refers to `--help`. They are thrown, so that only main sets the exit code. */
function configure(command: Command, path: string): void {
  command
    .exitOverride()
    .helpCommand(false)
    // Hide the default of flags: it is always false.
    .configureHelp({
      optionDescription: (option) => plainHelp.optionDescription(option).replace(/ \(default: false\)$/, ''),
    })
    .showSuggestionAfterError(true)
    .configureOutput({
      outputError: (text, write) => {
        const message = text
          .replace(/^error: /, '')
          .trim()
          .replace(/\s*\n\s*/g, ' ')
          .replace(/\.$/, '');
        write(`caudal: ${withOurForm(command, path, message)}; see \`${path} --help\`\n`);
      },
    });
}

/** Exit code of an error from commander. It also throws after `--help` and `--version`, which are successes. */
export const commanderExitCode = (error: CommanderError): number => (error.exitCode === 0 ? 0 : 2);
