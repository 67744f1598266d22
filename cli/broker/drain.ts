/** `caudal broker drain` */
import { setDraining, type StuckTopic, untilDrained } from '../../client/admin/broker-drain.ts';
import type { Cluster } from '../../client/cluster.ts';
import { keptHint } from '../../client/kept/kept-list.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { countText, startProgress } from '../terminal/progress.ts';

export async function drainCommand(
  cluster: Cluster,
  id: number,
  options: { readonly output: OutputForm },
): Promise<void> {
  await setDraining(cluster, id, true);
  const progress = startProgress({ sharesTerminal: false });
  const { stuck, others } = await untilDrained(cluster, id, ({ movable }) =>
    progress.update(() => `${countText(movable)} replicas are left on broker ${id}`),
  ).finally(() => progress.end());
  if (stuck.length > 0) throw new CommandError(stuck.map((topic) => problemOf(topic, id, others)).join('\n'));
  const kept = await keptHint(cluster, undefined, id);
  const text = await render(options.output, {
    value: { broker: id, replicas: 0 },
    names: () => [String(id)],
    text: () => `Broker ${id} ${kept === undefined ? 'is empty' : 'has no replicas left'}.\n`,
  });
  process.stdout.write(text);
  if (kept !== undefined)
    printMessage(
      `broker ${id} still has kept records of ${kept.topics.join(', ')}, which may be the last copy; save them with \`caudal kept export\` before you remove it`,
    );
}

const problemOf = ({ name, replicationFactor }: StuckTopic, id: number, others: number): string =>
  `topic ${name} stays on broker ${id}: its replication factor is ${replicationFactor}, and there are ${others} other brokers`;
