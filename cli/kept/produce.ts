/** `caudal kept produce`. It reads all records before it asks, because a second run after a failure would write duplicates. */
import { describeTopicConfigs } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { countKept, produceKept } from '../../client/kept/kept-produce.ts';
import { agreeToPlan, type ConsentOptions } from '../terminal/consent.ts';
import { CommandError, explain } from '../terminal/failure.ts';
import { render } from '../terminal/render.ts';
import { counted } from '../mirror/words.ts';
import { entryValue, keptTable } from './kept-text.ts';
import { chosenOutcomes, leftOutLines, type OutcomeOptions } from './record-printer.ts';
import {
  failIfIncomplete,
  type KeptFilter,
  keptReader,
  printGap,
  requireOneTopic,
  selectKept,
} from './selection.ts';

export interface KeptProduceOptions extends KeptFilter, OutcomeOptions, ConsentOptions {
  readonly dryRun: boolean;
  readonly allowMissing: boolean;
}

const repeatText = 'The records stay kept, so a second run writes them a second time.\n';

/** A client that may write need not have the right to read settings. It then gets the warning too. */
async function mayBeCompacted(cluster: Cluster, topic: string): Promise<boolean> {
  const configs = await describeTopicConfigs(cluster, [topic]).catch((error: unknown) => {
    if (explain(error) === undefined) throw error;
  });
  return configs?.get(topic)?.find(({ name }) => name === 'cleanup.policy')?.value !== 'delete';
}

export async function produceCommand(
  cluster: Cluster,
  topic: string,
  options: KeptProduceOptions,
): Promise<void> {
  const { dryRun, output } = options;
  const listing = await selectKept(cluster, topic, options);
  requireOneTopic(topic, listing);
  await cluster.route(topic);
  const { entries } = listing;
  const reader = await keptReader(cluster);
  const count = await countKept(reader, entries);
  const gaps = [...listing.gaps, ...count.gaps];
  if (options.allowMissing || dryRun) gaps.forEach(printGap);
  else
    failIfIncomplete(
      gaps,
      'nothing was written, because records may be missing; --allow-missing writes the rest',
    );
  const outcomes = chosenOutcomes(options);
  const planned = outcomes.reduce((sum, outcome) => sum + count.records[outcome], 0);
  const plan = [
    keptTable(entries, output === 'wide'),
    `This writes ${counted(planned, 'record')} to the end of ${topic}, each to its own partition, with new offsets.\n`,
    ...leftOutLines(count.records, options, 'writes').map((line) => `${line}.\n`),
    'Consumers get them again, also those that a producer has sent again since.\n',
    (await mayBeCompacted(cluster, topic))
      ? 'In a compacted topic, they replace newer values of their keys.\n'
      : '',
  ].join('');
  if (!dryRun) await agreeToPlan(plan, 'Write them?', options);
  const result = dryRun ? undefined : await produceKept(reader, entries, outcomes);
  const produced = result?.produced ?? 0;
  process.stdout.write(
    await render(output, {
      value: {
        topic,
        dryRun,
        planned,
        produced,
        records: count.records,
        gaps,
        entries: entries.map(entryValue),
      },
      names: () => [topic],
      text: () => (dryRun ? plan : `Wrote ${counted(produced, 'record')}. ${repeatText}`),
    }),
  );
  if (result?.failure !== undefined)
    throw new CommandError(`stopped after ${produced} of ${planned} records: ${explain(result.failure)}`);
  if (result !== undefined && produced < planned)
    failIfIncomplete(result.gaps, `only ${produced} of ${planned} records could still be read`);
}
