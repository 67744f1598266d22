/**
 * Entry point of the `caudal` command. Exit codes: 0 for success, 1 for a failure, 2 for wrong usage.
 *
 * Invariants:
 * - An operating error prints one line to stderr, never a stack trace.
 * - If the reader of stdout closes the pipe (`| head`), the command ends without an error.
 * - Results go to stdout, everything else to stderr.
 */
import { CommanderError } from 'commander';

import type { BrokerArguments } from '../broker/main.ts';
import type { KafkaImportArguments } from '../broker/offline/kafka-import.ts';
import type { RepairArguments } from '../broker/offline/repair.ts';
import type { QuorumRecoveryArguments } from '../broker/offline/quorum-recovery.ts';
import type { OperatorArguments } from '../operator/main.ts';
import { separateToolArguments } from './commands/kafka-tool.ts';
import type { RunTasks } from './commands/operator-tasks.ts';
import { joinStartPosition } from './consume/start-position.ts';
import { withoutHabits } from './habits.ts';
import { buildProgram, commanderExitCode } from './program.ts';
import { exitCodeOf, exitOnClosedPipe, explain, printMessage } from './terminal/failure.ts';

async function runBroker(given: BrokerArguments): Promise<void> {
  const broker = await import('../broker/main.ts');
  await broker.runBroker(given);
}

async function runOperator(given: OperatorArguments): Promise<void> {
  const operator = await import('../operator/main.ts');
  await operator.runOperator(given);
}

/** Commands that the Helm chart runs as Jobs, at install, upgrade and uninstall. */
const tasks: RunTasks = {
  installDefinitions: async (given) => (await import('../operator/main.ts')).runInstallDefinitions(given),
  release: async (given) => (await import('../operator/main.ts')).runRelease(given),
};

async function runImport(given: KafkaImportArguments): Promise<void> {
  const kafkaImport = await import('../broker/offline/kafka-import.ts');
  await kafkaImport.runKafkaImport(given);
}

async function runQuorumRecovery(given: QuorumRecoveryArguments): Promise<void> {
  const recovery = await import('../broker/offline/quorum-recovery.ts');
  await recovery.runQuorumRecovery(given);
}

async function runRepair(given: RepairArguments): Promise<void> {
  const repair = await import('../broker/offline/repair.ts');
  await repair.runRepair(given);
}

async function main(argv: readonly string[]): Promise<number> {
  try {
    const runs = {
      broker: runBroker,
      operator: runOperator,
      tasks,
      repair: runRepair,
      kafkaImport: runImport,
      quorumRecovery: runQuorumRecovery,
    };
    const program = buildProgram(runs, argv[0], argv[1]);
    await program.parseAsync(separateToolArguments(joinStartPosition(argv)), { from: 'user' });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return commanderExitCode(error);
    const lines = explain(error);
    if (lines === undefined) throw error;
    for (const line of lines.split('\n')) printMessage(line);
    return exitCodeOf(error);
  }
}

for (const stream of [process.stdout, process.stderr]) stream.on('error', exitOnClosedPipe);

function failUnfinished(): never {
  throw new Error('the command waits for something that cannot happen');
}

// The bundle is CommonJS, which has no top-level await.
process.once('beforeExit', failUnfinished);
void main(withoutHabits(process.argv.slice(2))).then((exitCode) => {
  process.off('beforeExit', failUnfinished);
  // Do not overwrite process.exitCode with 0: a broker that fails to start sets it itself.
  if (exitCode !== 0) process.exitCode = exitCode;
});
