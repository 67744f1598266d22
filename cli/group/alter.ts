/** `caudal group alter`: changes the settings of a group. They exist apart from the group, so they can be set before its first member joins. */
import { printable } from '../../common/base/printable.ts';
import { alterConfigs } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { configChangeOf, type ConfigOptions } from '../config-change.ts';
import { printMessage } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';
import { deadLetterWarning } from './dead-letter-check.ts';

export interface GroupAlterOptions extends ConfigOptions {
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

export async function alterCommand(
  cluster: Cluster,
  name: string,
  options: GroupAlterOptions,
): Promise<void> {
  const { dryRun } = options;
  const { set, remove } = configChangeOf(options);
  const letterTopic = set.get('errors.deadletterqueue.topic.name')?.trim();
  const warning = letterTopic ? await deadLetterWarning(cluster, letterTopic) : undefined;
  await alterConfigs(cluster, { type: 'group', name }, { set, remove }, { validateOnly: dryRun });
  if (warning !== undefined) printMessage(warning);
  const text = `${dryRun ? 'Would alter' : 'Altered'} group ${printable(name)}.`;
  await report(options.output, [{ name, text, value: { altered: !dryRun } }], []);
}
