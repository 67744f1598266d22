/** `caudal cluster`: its commands with their options. Each command loads its code when it runs. */
import { Command } from 'commander';

import { type ClusterVerbOptions, newClientCommand, withCluster } from './client-options.ts';

export function clusterCommand(): Command {
  return new Command('cluster')
    .description('show information about the cluster')
    .addCommand(
      newClientCommand('info', 'show the cluster ID, the controller and the brokers').action(
        async (options: ClusterVerbOptions) => {
          const { infoCommand } = await import('../cluster/info.ts');
          await withCluster(options, (cluster) => infoCommand(cluster, options));
        },
      ),
    )
    .addCommand(
      newClientCommand(
        'status',
        'show the quorum, the brokers, and partitions that need attention or are moved',
      ).action(async (options: ClusterVerbOptions) => {
        const { statusCommand } = await import('../cluster/status.ts');
        await withCluster(options, (cluster) => statusCommand(cluster, options));
      }),
    )
    .addCommand(
      newClientCommand('watch', 'show the status again every second, until Ctrl-C').action(
        async (options: ClusterVerbOptions) => {
          const { watchCommand } = await import('../cluster/watch.ts');
          await withCluster(options, (cluster) => watchCommand(cluster, options));
        },
      ),
    )
    .addCommand(
      newClientCommand(
        'check-move',
        'read a cluster of Apache Kafka, and show what a move to Caudal needs; exit code 1: there are obstacles, 3: not everything could be read',
      ).action(async (options: ClusterVerbOptions) => {
        const { checkMoveCommand } = await import('../cluster/check-move/check-move.ts');
        await withCluster(options, (cluster) => checkMoveCommand(cluster, options));
      }),
    );
}
