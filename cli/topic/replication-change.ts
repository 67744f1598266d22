/** `caudal topic alter --replication-factor`. It sets one setting of the topic, and the controller adds or removes the replicas. */
import type { Cluster } from '../../client/cluster.ts';
import type { ConfigOptions } from '../config-change.ts';
import { printMessage, UsageError } from '../terminal/failure.ts';

const setting = 'caudal.replication.factor';

/** Returns all settings to set. Throws UsageError if another option names the same setting. */
export function withReplicationFactor(
  { config = new Map<string, string>(), deleteConfig = [] }: ConfigOptions,
  factor: number | undefined,
): ReadonlyMap<string, string> {
  if (factor === undefined) return config;
  if (config.has(setting) || deleteConfig.includes(setting))
    throw new UsageError(`--replication-factor sets ${setting}; remove one of them`);
  return new Map(config).set(setting, String(factor));
}

/** Returns a sentence about the work that follows the change, if any. Warns if too few brokers run. */
export async function replicationText(cluster: Cluster, topic: string, factor: number): Promise<string> {
  const { brokers, topics } = await cluster.metadata([topic]);
  const partitions = topics[0]?.partitions ?? [];
  if (partitions.every(({ replicaNodes }) => replicaNodes.length === factor)) return '';
  if (brokers.length < factor)
    printMessage(
      `${factor} replicas need ${factor} running brokers, and the cluster has ${brokers.length}; the other replicas follow when brokers join`,
    );
  return ` Its replicas change in the background; see \`caudal topic describe ${topic}\`.`;
}
