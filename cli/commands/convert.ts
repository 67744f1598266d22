/** `caudal convert`: parses the command line. cli/convert does the rest. */
import { Command } from 'commander';

export function convertCommand(): Command {
  const strimzi = new Command('strimzi')
    .description(
      'print resources of Caudal for Kafka, KafkaNodePool, KafkaTopic and KafkaUser; exit code 3 means that something is left out',
    )
    .argument('[files...]', 'YAML or JSON files, or folders; standard input with - or without any')
    .action(async (paths: string[]) => {
      const { runConversion } = await import('../convert/convert.ts');
      await runConversion(paths);
    });
  return new Command('convert')
    .description('convert the Kubernetes files of another operator')
    .addCommand(strimzi);
}
