/** `caudal feature list` */
import type { Cluster } from '../../client/cluster.ts';
import { describeFeatures } from '../../client/admin/features.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';

export async function listCommand(cluster: Cluster, options: { readonly output: OutputForm }): Promise<void> {
  const features = await describeFeatures(cluster);
  const text = await render(options.output, {
    value: features,
    names: () => features.map(({ name }) => name),
    text: () =>
      table(
        ['FEATURE', 'LEVEL', 'SUPPORTED'],
        features.map(({ name, level, minSupported, maxSupported }) => [
          name,
          level,
          `${minSupported}-${maxSupported}`,
        ]),
      ),
  });
  process.stdout.write(text);
}
