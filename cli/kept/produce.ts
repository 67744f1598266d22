/** `caudal kept produce`. It reads all records before it asks, because a second run after a failure would write duplicates. */
import type { Cluster } from '../../client/cluster.ts';
import { isLost, otherReasonsOf } from '../../client/kept/kept-choice.ts';
import { planKept, produceKept, type RewritePlan } from '../../client/kept/kept-produce.ts';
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
  readonly all: boolean;
  readonly includeAbsentKeys: boolean;
}

const repeatText = 'The records stay kept, so a second run can write them a second time.\n';

function planNotes(
  plan: RewritePlan,
  otherReasons: readonly string[],
  options: KeptProduceOptions,
): string[] {
  const { outdated, absent } = plan.leftOut;
  return [
    ...leftOutLines(plan.records, options, 'writes'),
    ...otherReasons.map(
      (reason) =>
        `Left out: the records of ${reason}, which may not be lost; --reason ${reason} selects them`,
    ),
    outdated > 0 &&
      `Left out: ${counted(outdated, 'record')} whose key has a newer value or a tombstone; --all writes them`,
    absent > 0 &&
      `Left out: ${counted(absent, 'record')} whose key may have had a tombstone that has expired; --include-absent-keys writes them`,
    !plan.rules.areKnown &&
      'Without the right DescribeConfigs, the topic counts as compacted, and its limits are not checked',
    options.all &&
      plan.rules.mayBeCompacted &&
      'In a compacted topic, the records replace newer values of their keys',
  ].filter((line) => line !== false);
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
  const anyReason = options.all || options.reason !== undefined;
  const choice = { anyReason, replacesNewer: options.all, withAbsentKeys: options.includeAbsentKeys };
  const entries = anyReason ? listing.entries : listing.entries.filter(isLost);
  const otherReasons = anyReason ? [] : otherReasonsOf(listing.entries);
  if (entries.length === 0)
    throw new CommandError(
      `nothing was written, because the records of ${otherReasons.join(', ')} may not be lost; --reason selects them`,
    );
  const reader = await keptReader(cluster);
  const outcomes = chosenOutcomes(options);
  const count = await planKept(reader, listing.entries, outcomes, choice);
  const gaps = [...listing.gaps, ...count.gaps];
  if (options.allowMissing || dryRun) gaps.forEach(printGap);
  else
    failIfIncomplete(
      gaps,
      'nothing was written, because records may be missing; --allow-missing writes the rest',
    );
  if (count.refusal !== undefined) throw new CommandError(`nothing was written: ${count.refusal}`);
  const planned = outcomes.reduce((sum, outcome) => sum + count.planned[outcome], 0);
  const plan = [
    keptTable(entries, output === 'wide'),
    `This writes ${counted(planned, 'record')} to the end of ${topic}, each to its own partition, with new offsets.\n`,
    'Consumers get them again, also those that a producer has sent again since.\n',
    ...planNotes(count, otherReasons, options).map((line) => `${line}.\n`),
  ].join('');
  if (!dryRun) await agreeToPlan(plan, 'Write them?', options);
  const result = dryRun ? undefined : await produceKept(reader, listing.entries, outcomes, choice);
  const produced = result?.produced ?? 0;
  process.stdout.write(
    await render(output, {
      value: {
        topic,
        dryRun,
        planned,
        produced,
        records: count.records,
        leftOut: { ...count.leftOut, reasons: otherReasons },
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
