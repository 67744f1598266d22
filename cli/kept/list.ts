/** `caudal kept list`. If a broker or the bucket does not answer, it prints the rest, names the place, and fails. */
import type { Cluster } from '../../client/cluster.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { entryValue, keptTable, topicNames } from './kept-text.ts';
import { failIfIncomplete, type KeptFilter, selectKept } from './selection.ts';

export async function listCommand(
  cluster: Cluster,
  topic: string | undefined,
  options: KeptFilter & { readonly output: OutputForm },
): Promise<void> {
  const { entries, gaps } = await selectKept(cluster, topic, options);
  const textOf = (isWide: boolean): string =>
    entries.length === 0 ? 'No kept records were found.\n' : keptTable(entries, isWide);
  process.stdout.write(
    await render(options.output, {
      value: { isComplete: gaps.length === 0, gaps, entries: entries.map(entryValue) },
      names: () => topicNames(entries),
      text: () => textOf(false),
      wide: () => textOf(true),
    }),
  );
  failIfIncomplete(gaps, 'the list is incomplete');
}
