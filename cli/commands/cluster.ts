/** `caudal cluster`: its commands with their options. Each command loads its code when it runs. */
import { Command, Option } from 'commander';

import type { RebalanceOptions } from '../cluster/rebalance.ts';
import type { AdminChoice } from '../cluster/starting-broker.ts';
import { UsageError } from '../terminal/failure.ts';
import { type ClusterVerbOptions, newClientCommand, withCluster } from './client-options.ts';
import { collect } from './parsers.ts';

const adminOption = (): Option =>
  new Option(
    '--admin <address>',
    'HOST:PORT or URL of the admin endpoint, which shows the progress of a restore while the broker refuses connections (default: $CAUDAL_ADMIN_LISTENER, or port 9644 beside port 9092)',
  );

export function clusterCommand(): Command {
  return new Command('cluster')
    .description('show information about the cluster, and rebalance it')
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
        'show the quorum, the brokers with their load, and partitions that need attention or are being reassigned',
      )
        .addOption(adminOption())
        .action(async (options: ClusterVerbOptions & AdminChoice) => {
          const { statusCommand } = await import('../cluster/status.ts');
          await withCluster(options, (cluster) => statusCommand(cluster, options));
        }),
    )
    .addCommand(
      newClientCommand('watch', 'show the status again every second, until Ctrl-C')
        .addOption(adminOption())
        .action(async (options: ClusterVerbOptions & AdminChoice) => {
          const { watchCommand } = await import('../cluster/watch.ts');
          await withCluster(options, (cluster) => watchCommand(cluster, options));
        }),
    )
    .addCommand(rebalanceVerb())
    .addCommand(
      newClientCommand(
        'check-move',
        'read a cluster of Apache Kafka, and show what a migration to Caudal needs; exit code 1: there are obstacles, 3: not everything could be read',
      ).action(async (options: ClusterVerbOptions) => {
        const { checkMoveCommand } = await import('../cluster/check-move/check-move.ts');
        await withCluster(options, (cluster) => checkMoveCommand(cluster, options));
      }),
    );
}

function rebalanceVerb(): Command {
  return newClientCommand(
    'rebalance',
    'reassign partitions to spread each topic and the load over all brokers; without --execute, only print the plan',
  )
    .option(
      '--topic <name>',
      'reassign only this topic, even if it was assigned manually; repeatable',
      collect,
    )
    .option(
      '--execute',
      'start the reassignments, and wait until they are complete; Ctrl-C leaves them running',
    )
    .option('--no-wait', 'with --execute: return when the reassignments have started')
    .addOption(
      new Option(
        '--follow',
        'wait for a rebalance in progress; exit code 1: a new plan still has reassignments',
      ).conflicts(['execute', 'wait']),
    )
    .addOption(
      new Option('--cancel', 'cancel the reassignments of a rebalance that are not complete').conflicts([
        'execute',
        'follow',
        'topic',
      ]),
    )
    .action(async (options: ClusterVerbOptions & RebalanceOptions) => {
      if (!options.wait && options.execute !== true) throw new UsageError('--no-wait needs --execute');
      const { rebalanceCommand } = await import('../cluster/rebalance.ts');
      await withCluster(options, (cluster) => rebalanceCommand(cluster, options));
    });
}
