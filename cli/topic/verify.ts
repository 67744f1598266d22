/** `caudal topic verify`: lets the brokers read all replicas of a topic back from their disks, and reports damage. */
import { type ReplicaCheck, verifyTopic } from '../../client/admin/repair/topic-verification.ts';
import { describeTopics } from '../../client/admin/topics.ts';
import type { Cluster } from '../../client/cluster.ts';
import { bytesText, startProgress } from '../terminal/progress.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { table } from '../terminal/table.ts';

export interface VerifyOptions {
  /** Milliseconds. */
  readonly repairWait: number;
  readonly output: OutputForm;
}

const exitCodes = { intact: 0, damaged: 3, incomplete: 4 } as const;

const countOf = (checks: readonly ReplicaCheck[], wanted: ReplicaCheck['state']): number =>
  checks.filter(({ state }) => state === wanted).length;

const readText = (checks: readonly ReplicaCheck[]): string =>
  bytesText(checks.reduce((sum, { intactBytes }) => sum + intactBytes, 0));

const progressText = (checks: readonly ReplicaCheck[]): string =>
  `${checks.length - countOf(checks, 'waiting')} of ${checks.length} replicas are done, ${readText(checks)} read`;

function detailsOf({ damage, problem }: ReplicaCheck): string {
  const ranges = damage.map(
    ({ startOffset, endOffset, isRepaired }) =>
      `offsets ${startOffset} to ${endOffset - 1} ${isRepaired ? 'were' : 'are not'} repaired`,
  );
  return [...ranges, ...(problem === null ? [] : [problem])].join('; ') || '-';
}

function resultText(checks: readonly ReplicaCheck[], listed: readonly ReplicaCheck[]): string {
  const rows = listed.map((one) => [one.partition, one.broker, one.state, detailsOf(one)]);
  const intact = countOf(checks, 'intact') + countOf(checks, 'repaired');
  return (
    (rows.length === 0 ? '' : table(['PARTITION', 'BROKER', 'STATE', 'DETAILS'], rows)) +
    `Intact replicas: ${intact} of ${checks.length}. The brokers have read ${readText(checks)}.\n` +
    (countOf(checks, 'damaged') === 0
      ? ''
      : 'The brokers go on with the repair. If no replica has these offsets, see "Quarantined ranges" in docs/reference/rare-incidents.md.\n')
  );
}

export async function verifyCommand(cluster: Cluster, name: string, options: VerifyOptions): Promise<void> {
  const { topic, error } = (await describeTopics(cluster, [name]))[0]!;
  if (topic === undefined) throw error;
  const progress = startProgress({ sharesTerminal: false });
  const checks = await verifyTopic(cluster, topic, {
    repairWaitMs: options.repairWait,
    onProgress: (all) => progress.update(() => progressText(all)),
  }).finally(() => progress.end());
  let result: keyof typeof exitCodes = countOf(checks, 'unchecked') > 0 ? 'incomplete' : 'intact';
  if (countOf(checks, 'damaged') > 0) result = 'damaged';
  // The code is set first, because a closed pipe ends the process during the write.
  process.exitCode = exitCodes[result];
  const notable = checks.filter(({ state }) => state !== 'intact');
  const damaged = checks.filter(({ state }) => state === 'damaged');
  process.stdout.write(
    await render(options.output, {
      value: { topic: name, result, replicas: checks },
      text: () => resultText(checks, notable),
      wide: () => resultText(checks, checks),
      names: () => [...new Set(damaged.map(({ partition }) => `${name}-${partition}`))],
    }),
  );
}
