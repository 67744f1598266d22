/** `caudal topic alter --partitions`: more partitions, a fold to fewer, or its undo. A fold shows its plan first. */
import { printable } from '../../common/base/printable.ts';
import { divisorsBelow } from '../../common/base/divisors.ts';
import type { Fold } from '../../common/protocol/fold.ts';
import { createPartitions } from '../../client/admin/admin.ts';
import { type ReaderWarnings, readerWarningsOf } from '../../client/admin/clients/reader-warnings.ts';
import type { Cluster } from '../../client/cluster.ts';
import { affectedGroups, forecastDrain } from '../../client/admin/fold-plan.ts';
import { describeFolds, foldPartitions, isDraining } from '../../client/admin/folds.ts';
import { describeTopics } from '../../client/admin/topics.ts';
import { confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import type { Outcome } from '../terminal/outcome.ts';
import { shellWord } from '../terminal/shell-word.ts';
import { forecastText, forecastValue } from './fold-text.ts';

export interface PartitionOptions {
  readonly drainUntil?: number;
  readonly approve?: readonly string[];
  readonly config?: ReadonlyMap<string, string>;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

type Details = Pick<Outcome, 'text' | 'value'>;

const linesOf = (sentences: readonly string[] = []): string =>
  sentences.map((sentence) => `${printable(sentence)}\n`).join('');

const readersValue = (warnings: ReaderWarnings | undefined): object | undefined =>
  warnings && { readersWithoutGroup: warnings.readersWithoutGroup, hasAllReaders: warnings.hasAllReaders };

/** Returns the details to print after the success message, such as the plan of a fold. */
export async function changePartitions(
  cluster: Cluster,
  name: string,
  count: number,
  options: PartitionOptions,
): Promise<Details> {
  const [described] = await describeTopics(cluster, [name]);
  if (described?.topic === undefined) throw described?.error ?? new CommandError(`there is no topic ${name}`);
  const from = described.topic.partitions.length;
  const running = (await describeFolds(cluster, [name])).get(name);
  if (count < from)
    return fold(cluster, { name, topicId: described.topic.topicId, from, to: count, running }, options);
  if (options.drainUntil !== undefined || options.approve !== undefined)
    throw new CommandError(`--drain-until and --approve need fewer partitions than the ${from} of ${name}`);
  const validateOnly = options.dryRun;
  const warnings = await readerWarningsOf(cluster, { name, from, to: count, configs: options.config });
  const text = linesOf(warnings?.effects);
  const value = warnings === undefined ? {} : { plan: { from, to: count, ...readersValue(warnings) } };
  if (count === from && running !== undefined && isDraining(running)) {
    await foldPartitions(cluster, { name, count, validateOnly });
    return { text: `This undoes the fold: all ${from} partitions take writes again.\n${text}`, value };
  }
  const [result] = await createPartitions(cluster, new Map([[name, count]]), { validateOnly });
  if (result?.error !== undefined) throw result.error;
  return { text, value };
}

interface Reduction {
  readonly name: string;
  readonly topicId: string;
  readonly from: number;
  readonly to: number;
  readonly running: Fold | undefined;
}

async function fold(cluster: Cluster, reduction: Reduction, options: PartitionOptions): Promise<Details> {
  const { name, from, to, running } = reduction;
  const possible = divisorsBelow(from);
  if (!possible.includes(to))
    throw new CommandError(`${from} partitions can only fold to a divisor: ${possible.join(', ')}`);
  const isRunning = running !== undefined;
  const { drainUntil: drainUntilMs = running?.drainUntilMs ?? -1, approve = [], dryRun } = options;
  if (!isRunning && drainUntilMs >= 0 && drainUntilMs <= Date.now())
    throw new CommandError('--drain-until is in the past, so records would be deleted at once');
  const intended = { name, from, to, drainUntilMs, isRunning, configs: options.config ?? new Map() };
  const forecast = await forecastDrain(cluster, intended);
  const groups = await affectedGroups(cluster, name);
  const warnings = await readerWarningsOf(cluster, intended);
  const names = groups.map(({ groupId, isStreams }) => (isStreams ? `${groupId} (Kafka Streams)` : groupId));
  const text = [
    `Fold from ${from} to ${to} partitions. Possible numbers: ${possible.join(', ')}.\n`,
    forecastText(to, forecast),
    `Affected groups: ${printable(names.join(', ')) || 'none'}.\n`,
    linesOf(warnings?.effects),
    linesOf(forecast.effects),
  ].join('');
  const unapproved = groups.filter(({ groupId, isStreams }) => isStreams && !approve.includes(groupId));
  const obstacles = [
    forecast.goneAtMs === Infinity &&
      'the closed partitions would never be empty; give a date with --drain-until',
    !isRunning &&
      unapproved.length > 0 &&
      `the stores and joins of Kafka Streams belong to a partition; to fold anyway, add ${unapproved.map(({ groupId }) => `--approve ${shellWord(groupId)}`).join(' ')}`,
  ].filter((obstacle) => obstacle !== false);
  if (obstacles.length > 0) {
    process.stderr.write(text);
    throw new CommandError(obstacles.join('\n'));
  }
  const request = { name, count: to, drainUntilMs, approvedGroups: [...approve] };
  await foldPartitions(cluster, { ...request, validateOnly: true });
  const asks = !dryRun && !options.yes && process.stdin.isTTY;
  if (asks && !(await confirmed(`${text}Fold topic ${name}?`)))
    throw new CommandError('the fold was not begun');
  if (!dryRun) await foldPartitions(cluster, request, reduction.topicId);
  return {
    text: asks ? '' : text,
    value: { plan: { from, to, possible, groups, ...readersValue(warnings), ...forecastValue(forecast) } },
  };
}
