/** `caudal mirror list` and `describe`. A mirror with problems is no failure of these commands, so they exit with 0. */
import { isPlainName, wholeNameRegex } from '../../common/base/text/name-pattern.ts';
import {
  describeMirror,
  describeMirrors,
  hasLeftMirror,
  type MirrorView,
  viewOfTopics,
} from '../../client/admin/mirrors.ts';
import type { Cluster } from '../../client/cluster.ts';
import { CommandError, UsageError } from '../terminal/failure.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';
import { descriptionText } from './description-text.ts';
import { mirrorSummary } from './mentions.ts';
import { lagTimeText } from './words.ts';

export interface MirrorDescribeOptions {
  readonly topic?: readonly string[];
  readonly partitions: boolean;
  readonly output: OutputForm;
}

export async function listCommand(cluster: Cluster, output: OutputForm): Promise<void> {
  await cluster.any();
  const mirrors = await describeMirrors(cluster);
  const rows = mirrors.map(({ name, state, configs, topics, lagRecords, lagMs, problems }) => [
    name,
    state,
    configs['bootstrap.servers'] ?? '-',
    topics.length,
    ...(topics.every(hasLeftMirror) ? ['-', '-'] : [lagRecords ?? 'unknown', lagTimeText(lagMs)]),
    [...new Set(problems.map(({ cause }) => cause))].join() || '-',
  ]);
  const text = await render(output, {
    value: mirrors.map(mirrorSummary),
    names: () => mirrors.map(({ name }) => name),
    text: () => table(['MIRROR', 'STATE', 'SOURCE', 'TOPICS', 'LAG', 'LAG-TIME', 'PROBLEMS'], rows),
  });
  process.stdout.write(text);
}

/** As on the brokers, an item with only the characters of topic names is a name: its dots are no wildcards. */
function matcherOf(item: string): (name: string) => boolean {
  if (isPlainName(item)) return (name) => name === item;
  const pattern = wholeNameRegex(item);
  if (pattern === undefined)
    throw new UsageError(`--topic ${item}: it is neither a name nor a regular expression`);
  return (name) => pattern.test(name);
}

function selectedBy(mirror: MirrorView, items: readonly string[]): MirrorView {
  // A topic that could not be created has only a problem.
  const known = [
    ...mirror.topics.map(({ name }) => name),
    ...mirror.problems.flatMap(({ topic }) => topic ?? []),
  ];
  const names = items.flatMap((item) => {
    const matching = known.filter(matcherOf(item));
    if (matching.length === 0) throw new CommandError(`mirror ${mirror.name} has no topic ${item}`);
    return matching;
  });
  return viewOfTopics(mirror, names);
}

export async function describeCommand(
  cluster: Cluster,
  name: string,
  { topic, partitions, output }: MirrorDescribeOptions,
): Promise<void> {
  await cluster.any();
  const whole = await describeMirror(cluster, name, { includesPartitions: partitions });
  const mirror = topic === undefined ? whole : selectedBy(whole, topic);
  const text = await render(output, {
    value: mirror,
    names: () => mirror.topics.map((one) => one.name),
    text: () => descriptionText(mirror, false),
    wide: () => descriptionText(mirror, true),
  });
  process.stdout.write(text);
}
