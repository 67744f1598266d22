/** `caudal feature`: its commands with their options. Each command loads its code when it runs. */
import { Command } from 'commander';

import type { FeatureListOptions } from '../feature/list.ts';
import type { SetOptions } from '../feature/set.ts';
import { type ClusterVerbOptions, newClientCommand, withCluster } from './client-options.ts';
import { parseInteger } from './parsers.ts';

const levelMax = 32_767;

export function featureCommand(): Command {
  return new Command('feature')
    .description('list the features of the cluster, and change their levels')
    .addCommand(
      newClientCommand('list', 'list the features with their levels and the levels that a broker supports')
        .alias('ls')
        .option('--all', "also list Caudal's own features whose level is above 0", false)
        .action(async (options: ClusterVerbOptions & FeatureListOptions) => {
          const { listCommand } = await import('../feature/list.ts');
          await withCluster(options, (cluster) => listCommand(cluster, options));
        }),
    )
    .addCommand(
      newClientCommand('set', 'change the level of a feature, if all brokers and controllers support it')
        .argument('<name>', 'name of the feature, such as group.version')
        .argument('<level>', 'the new level; 0 disables the feature', parseInteger({ min: 0, max: levelMax }))
        .option('--dry-run', 'let the controller validate the request, but change nothing', false)
        .action(async (name: string, level: number, options: ClusterVerbOptions & SetOptions) => {
          const { setCommand } = await import('../feature/set.ts');
          await withCluster(options, (cluster) => setCommand(cluster, { name, level }, options));
        }),
    );
}
