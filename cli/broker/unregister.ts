/** `caudal broker unregister`: removes a broker that will not return. The command refuses a broker that runs. */
import { unregisterBroker } from '../../client/admin/broker-drain.ts';
import { clusterStatus } from '../../client/admin/cluster-status.ts';
import type { Cluster } from '../../client/cluster.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';

export interface UnregisterOptions {
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

export async function unregisterCommand(
  cluster: Cluster,
  id: number,
  { yes, dryRun, output }: UnregisterOptions,
): Promise<void> {
  const broker = (await clusterStatus(cluster)).brokers.find((one) => one.id === id);
  if (broker === undefined) throw new CommandError(`there is no broker ${id}; see \`caudal cluster status\``);
  if (!broker.isFenced)
    throw new CommandError(
      `broker ${id} is active; empty it with \`caudal broker drain ${id}\`, and stop it first`,
    );
  const { replicas } = broker;
  const warning =
    replicas === 0
      ? ''
      : `Broker ${id} still has replicas of ${replicas} partitions. They stay assigned to it.\n`;
  if (!dryRun) {
    if (!yes && !(await confirmed(`${warning}Unregister broker ${id}?`)))
      throw new CommandError('nothing was changed');
    await unregisterBroker(cluster, id);
  }
  const text = `${warning}${dryRun ? 'Would unregister' : 'Unregistered'} broker ${id}.`;
  await report(output, [{ name: String(id), text, value: { unregistered: !dryRun, replicas } }], []);
}
