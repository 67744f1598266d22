/** `caudal feature set` */
import type { Cluster } from '../../client/cluster.ts';
import { setFeatureLevel } from '../../client/admin/features.ts';
import { report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';

export interface SetOptions {
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

export async function setCommand(
  cluster: Cluster,
  feature: { readonly name: string; readonly level: number },
  { dryRun, output }: SetOptions,
): Promise<void> {
  const { name, level } = feature;
  await setFeatureLevel(cluster, { name, level, validateOnly: dryRun });
  const text = `${dryRun ? 'Would set' : 'Set'} ${name} to level ${level}.`;
  await report(output, [{ name, text, value: { level, changed: !dryRun } }], []);
}
