/** `caudal mirror stop`, the failover. It says beforehand what may be lost, and afterwards which transactions it has aborted. */
import { gapLimitsWarning } from '../../common/admin-api/repair-advice.ts';
import { planFailover } from '../../client/admin/cuts/failover-plan.ts';
import {
  alterMirror,
  describeMirror,
  hasLeftMirror,
  type MirrorRemark,
  type MirrorView,
  viewOfTopics,
} from '../../client/admin/mirrors.ts';
import { mirrorAdvice } from '../../client/admin/repair/mirror-advice.ts';
import type { Cluster } from '../../client/cluster.ts';
import { render } from '../terminal/render.ts';
import { abortedTable } from './description-text.ts';
import { remarksBlock } from './remarks.ts';
import { matchingItems } from './topic-choice.ts';
import { agreeToPlan } from '../terminal/consent.ts';
import { settledTopics, type TransitionOptions } from './transition.ts';
import { commandText, counted, lagText, topicsText } from './words.ts';

export interface StopOptions extends TransitionOptions {
  readonly abortCommitted?: boolean;
}

const namesIn = ({ topics }: MirrorView): string[] => topics.map(({ name }) => name);

/** The selection of a failover also has the topics that were promoted earlier. It changes nothing for them. */
const withoutPromoted = (mirror: MirrorView): MirrorView =>
  viewOfTopics(
    mirror,
    mirror.topics.filter(({ phase }) => phase !== 'promoted').map(({ name }) => name),
  );

function planText(before: MirrorView, warnings: readonly MirrorRemark[], isWide: boolean): string {
  const { name, lagRecords } = before;
  const title = `The failover of mirror ${name} has ${topicsText(namesIn(before), isWide)}.\n`;
  const copied = before.topics.filter((topic) => !hasLeftMirror(topic));
  if (copied.length === 0) return title;
  const amount =
    lagRecords === null
      ? 'Their number is unknown, because the source cluster does not answer for all partitions.'
      : `At its last answer, the lag was ${lagText(before)}.`;
  const canPromote = copied.every(({ blockers }) => blockers.length === 0);
  return [
    title,
    'It ends the copy at once, and lets clients write here. This may be lost:\n',
    `  - Records that only the source cluster has. ${amount}\n`,
    '  - Open transactions. They are aborted here, even if the source cluster has committed them.\n',
    '  - The latest offsets of groups. Consumers may get some records again.\n',
    'Each partition then skips the offsets that the source cluster may have used, so that no new record gets a lost one.\n',
    "The gap is four times the estimate from the recent rate, and at least 10,000 offsets, unless the topic's caudal.offset.gap sets it.\n",
    `${gapLimitsWarning}\n`,
    remarksBlock('Warnings:', warnings, { isWide }),
    ...['group-not-copied', 'groups-may-skip']
      .filter((advised) => warnings.some(({ cause }) => cause === advised))
      .map((cause) => `${mirrorAdvice(name).get(cause)}\n`),
    canPromote ? `Nothing blocks a promotion, which loses nothing: ${commandText('promote', name)}.\n` : '',
  ].join('');
}

function resultText(after: MirrorView, isWide: boolean): string {
  const { abortedTransactions: aborted, abortedTransactionCount: count } = after;
  const done = `Stopped ${topicsText(namesIn(after), isWide)}. Clients can write here now.\n`;
  if (count === 0) return `${done}No transaction was open.\n`;
  const advice =
    'Another partition may have the commit of such a transaction, so check the applications that wrote them.';
  return `${done}Aborted ${counted(count, 'open transaction')}, counted for each partition:\n${abortedTable(aborted, isWide)}${advice}\n`;
}

export async function stopCommand(cluster: Cluster, name: string, options: StopOptions): Promise<void> {
  const { dryRun, output } = options;
  await cluster.any();
  const action = 'stop';
  const items = await matchingItems(cluster, { name, action }, options);
  const failover = { name, action, topics: items, abortsCommitted: options.abortCommitted === true } as const;
  const { topics, warnings } = await planFailover(cluster, failover);
  const before = withoutPromoted(viewOfTopics(await describeMirror(cluster, name), topics));
  let after: MirrorView | undefined;
  if (!dryRun) {
    await agreeToPlan(planText(before, warnings, output === 'wide'), 'Fail over?', options);
    const begun = await alterMirror(cluster, failover);
    after = withoutPromoted(await settledTopics(cluster, name, begun.topics, options));
  }
  const textOf = (isWide: boolean): string =>
    after === undefined ? planText(before, warnings, isWide) : resultText(after, isWide);
  const text = await render(output, {
    value: {
      name,
      dryRun,
      stopped: after !== undefined,
      topics: namesIn(after ?? before),
      lagRecords: before.lagRecords,
      lagMs: before.lagMs,
      warnings,
      abortedTransactionCount: after?.abortedTransactionCount ?? 0,
      abortedTransactions: after?.abortedTransactions ?? [],
    },
    names: () => namesIn(after ?? before),
    text: () => textOf(false),
    wide: () => textOf(true),
  });
  process.stdout.write(text);
}
