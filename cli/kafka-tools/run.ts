/** Runs a translated tool. As in Kafka, wrong usage and failures both have the exit code 1. */
import { explain, printMessage, UsageError } from '../terminal/failure.ts';
import { version } from '../version.ts';
import { Flags } from './flags.ts';
import { exceptionText } from './java-errors.ts';
import type { KafkaToolName } from './names.ts';
import { type KafkaTool, printErrorLine, printLine } from './tool.ts';

const tools: Readonly<Record<KafkaToolName, () => Promise<{ readonly tool: KafkaTool }>>> = {
  'kafka-topics': () => import('./topics.ts'),
  'kafka-console-producer': () => import('./console-producer.ts'),
  'kafka-console-consumer': () => import('./console-consumer.ts'),
  'kafka-consumer-groups': () => import('./consumer-groups.ts'),
  'kafka-configs': () => import('./configs.ts'),
  'kafka-broker-api-versions': () => import('./broker-api-versions.ts'),
  'kafka-cluster': () => import('./cluster.ts'),
};

function printHelp(name: KafkaToolName, { summary, flags }: KafkaTool): void {
  printLine(`${name} of Caudal: ${summary}`);
  printLine();
  for (const [flag, placeholder] of Object.entries(flags)) printLine(`  --${flag} ${placeholder}`.trimEnd());
}

/** Returns the exit code. */
export async function runKafkaTool(name: KafkaToolName, given: readonly string[]): Promise<number> {
  const { tool } = await tools[name]();
  try {
    const flags = new Flags(tool, given);
    if (flags.has('help')) printHelp(name, tool);
    else if (flags.has('version')) printLine(version);
    else {
      // The words are not printed: they may be the rest of a password.
      if (tool.hasWords !== true && flags.words.some((word) => word.trim() !== ''))
        printMessage('arguments that belong to no flag are ignored');
      return await tool.run(flags);
    }
    return 0;
  } catch (error) {
    if (explain(error) === undefined) throw error;
    printErrorLine(exceptionText(error as Error));
    if (error instanceof UsageError) printErrorLine(`See \`${name} --help\`.`);
    return 1;
  }
}
