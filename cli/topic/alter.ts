/** `caudal topic alter` */
import type { Cluster } from '../../client/cluster.ts';
import { alterTopicConfigs } from '../../client/admin/configs.ts';
import { UsageError } from '../terminal/failure.ts';
import type { OutputForm } from '../terminal/render.ts';
import { type Outcome, report } from '../terminal/outcome.ts';
import { confirmExpiry } from './expiry-question.ts';
import { changePartitions, type PartitionOptions } from './partition-change.ts';
import { replicationText, withReplicationFactor } from './replication-change.ts';

export interface AlterOptions extends PartitionOptions {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly deleteConfig?: readonly string[];
  readonly output: OutputForm;
}

export async function alterCommand(cluster: Cluster, name: string, options: AlterOptions): Promise<void> {
  const { partitions, replicationFactor, dryRun, deleteConfig = [] } = options;
  const config = withReplicationFactor(options, replicationFactor);
  if (partitions === undefined && config.size === 0 && deleteConfig.length === 0) {
    throw new UsageError(
      'nothing to alter; give --partitions, --replication-factor, --config or --delete-config',
    );
  }
  if (partitions === undefined && (options.drainUntil !== undefined || options.approve !== undefined))
    throw new UsageError('--drain-until and --approve need --partitions');
  const both = deleteConfig.find((key) => config.has(key));
  if (both !== undefined)
    throw new UsageError(`${both} is in --config and in --delete-config; remove one of them`);
  const replication =
    replicationFactor === undefined ? '' : await replicationText(cluster, name, replicationFactor);
  // Change the configuration first. If that fails, nothing has changed. The plan of a fold depends on it.
  if (config.size > 0 || deleteConfig.length > 0) {
    const change = { set: config, remove: deleteConfig };
    await confirmExpiry(cluster, { topic: name }, change, options);
    await alterTopicConfigs(cluster, name, change, { validateOnly: dryRun });
  }
  const details =
    partitions === undefined ? undefined : await changePartitions(cluster, name, partitions, options);
  const outcome: Outcome = {
    name,
    text: `${details?.text ?? ''}${dryRun ? 'Would alter' : 'Altered'} topic ${name}.${dryRun ? '' : replication}`,
    value: { altered: !dryRun, ...details?.value },
  };
  await report(options.output, [outcome], []);
}
