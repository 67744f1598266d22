/** `caudal feature list` */
import type { Cluster } from '../../client/cluster.ts';
import { describeFeatures, featureLevelsOf } from '../../client/admin/features.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';

export interface FeatureListOptions {
  readonly all: boolean;
  readonly output: OutputForm;
}

export async function listCommand(cluster: Cluster, options: FeatureListOptions): Promise<void> {
  const supported = await describeFeatures(cluster);
  // Brokers do not say which levels of Caudal's own features they support.
  const own = Object.entries(options.all ? await featureLevelsOf(cluster) : {})
    .filter(([name]) => !supported.some((feature) => feature.name === name))
    .map(([name, level]) => ({ name, level, minSupported: null, maxSupported: null }));
  const features = [...supported, ...own];
  const text = await render(options.output, {
    value: features,
    names: () => features.map(({ name }) => name),
    text: () =>
      table(
        ['FEATURE', 'LEVEL', 'SUPPORTED'],
        features.map(({ name, level, minSupported, maxSupported }) => [
          name,
          level,
          minSupported === null ? '-' : `${minSupported}-${maxSupported}`,
        ]),
      ),
  });
  process.stdout.write(text);
}
