/** `caudal group alter`: changes the settings of a group. They exist apart from the group, so they can be set before its first member joins. */
import { printable } from '../../common/base/printable.ts';
import { alterConfigs } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { printMessage, UsageError } from '../terminal/failure.ts';
import { report } from '../terminal/outcome.ts';
import type { OutputForm } from '../terminal/render.ts';
import { deadLetterWarning } from './dead-letter-check.ts';

export interface GroupAlterOptions {
  readonly config?: ReadonlyMap<string, string>;
  readonly deleteConfig?: readonly string[];
  readonly dryRun: boolean;
  readonly output: OutputForm;
}

export async function alterCommand(
  cluster: Cluster,
  name: string,
  options: GroupAlterOptions,
): Promise<void> {
  const { dryRun, config: set = new Map<string, string>(), deleteConfig: remove = [] } = options;
  if (set.size + remove.length === 0)
    throw new UsageError('nothing to alter; give --config or --delete-config');
  const both = remove.find((key) => set.has(key));
  if (both !== undefined)
    throw new UsageError(`${both} is in --config and in --delete-config; remove one of them`);
  const letterTopic = set.get('errors.deadletterqueue.topic.name')?.trim();
  const warning = letterTopic ? await deadLetterWarning(cluster, letterTopic) : undefined;
  await alterConfigs(cluster, { type: 'group', name }, { set, remove }, { validateOnly: dryRun });
  if (warning !== undefined) printMessage(warning);
  const text = `${dryRun ? 'Would alter' : 'Altered'} group ${printable(name)}.`;
  await report(options.output, [{ name, text, value: { altered: !dryRun } }], []);
}
