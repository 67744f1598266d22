/** `caudal broker undrain` */
import { setDraining } from '../../client/admin/broker-drain.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type OutputForm, render } from '../terminal/render.ts';

export async function undrainCommand(
  cluster: Cluster,
  id: number,
  options: { readonly output: OutputForm },
): Promise<void> {
  await setDraining(cluster, id, false);
  const text = await render(options.output, {
    value: { broker: id, draining: false },
    names: () => [String(id)],
    text: () => `Broker ${id} takes replicas again.\n`,
  });
  process.stdout.write(text);
}
