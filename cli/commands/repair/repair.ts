/** `caudal repair`: parses the command line. broker/offline/repair.ts does the rest. */
import { Command } from 'commander';

import type { RepairArguments } from '../../../broker/offline/repair.ts';

export type RunRepair = (given: RepairArguments) => Promise<void>;

export function repairCommand(run: RunRepair): Command {
  const repairOf = (subject: RepairArguments['subject'], description: string): Command => {
    const command = new Command(subject)
      .description(description)
      .requiredOption('-d, --data-dir <folder>', 'the data folder of the broker, which must not run')
      .option('--execute', 'make the changes of the plan', false);
    return command.action(() => run({ ...command.opts<RepairArguments>(), subject, names: command.args }));
  };
  return new Command('repair')
    .description('repair the data folder of a stopped broker; without --execute, show the plan')
    .addCommand(
      repairOf('partition', 'cut a partition before its first damage, or take it from a backup')
        .argument('<partition>', 'the topic and the number, such as orders-0')
        .option('--from <folder>', 'a copy of the data folder that has the records'),
    )
    .addCommand(repairOf('write-ahead-log', 'give up a damaged write-ahead log'))
    .addCommand(
      repairOf('strays', 'list the folders that the broker does not use, or delete some of them').argument(
        '[folders...]',
        'the names of the folders to delete',
      ),
    )
    .addCommand(repairOf('lock', "unlock a copy of a running broker's folder"));
}
