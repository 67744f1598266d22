/** `caudal kafka-tool`: runs the translation of a command-line tool of Apache Kafka. The tool parses its own arguments. */
import { Command, InvalidArgumentError } from 'commander';

import { type KafkaToolName, kafkaToolNamed, kafkaToolNames, missingToolText } from '../kafka-tools/names.ts';
import { UsageError } from '../terminal/failure.ts';

function parseToolName(text: string): KafkaToolName {
  const missing = missingToolText(text);
  if (missing !== undefined) throw new UsageError(missing);
  const name = kafkaToolNamed(text);
  if (name === undefined) throw new InvalidArgumentError(`It must be one of ${kafkaToolNames.join(', ')}.`);
  return name;
}

export function kafkaToolCommand(): Command {
  return new Command('kafka-tool')
    .description("run a tool of Apache Kafka, with that tool's flags, output and exit codes")
    .argument('<name>', `${kafkaToolNames.join(', ')}; with or without .sh`, parseToolName)
    .argument('[arguments...]', 'the arguments of the tool; --help lists them')
    .action(async (name: KafkaToolName, given: readonly string[]) => {
      const { runKafkaTool } = await import('../kafka-tools/run.ts');
      process.exitCode = await runKafkaTool(name, given);
    });
}

/** Puts `--` after the name of a tool. Otherwise, `caudal` would take flags such as --help and --version as its own. */
export const separateToolArguments = (argv: readonly string[]): readonly string[] =>
  argv[0] === 'kafka-tool' && argv[1]?.startsWith('-') === false ? argv.toSpliced(2, 0, '--') : argv;
