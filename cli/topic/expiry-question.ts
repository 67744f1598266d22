/** Asks before a change of settings removes records at once. Without a terminal, it sends no request and prints nothing. */
import { printableLines } from '../../common/base/printable.ts';
import { alterConfigs, type ConfigChange } from '../../client/admin/configs.ts';
import type { Cluster } from '../../client/cluster.ts';
import { KafkaClientError } from '../../client/errors.ts';
import { durationText } from '../cluster/status-text.ts';
import { canAsk, confirmed } from '../terminal/confirm.ts';
import { CommandError } from '../terminal/failure.ts';
import { bytesText, countText } from '../terminal/progress.ts';
import { type ChangeScope, countExpiry, type PartitionExpiry } from './expiry-count.ts';
import { brokerExpiryKeys, type StricterLimits, topicExpiryKeys } from './expiry-rules.ts';

const namedTopicsMax = 10;

function causesOf({ retentionMs, retentionBytes, startsCompaction, dropsBucket }: StricterLimits): string[] {
  const causes: string[] = [];
  if (retentionMs < Infinity)
    causes.push(`older than ${retentionMs < 10_000 ? `${retentionMs} ms` : durationText(retentionMs)}`);
  if (retentionBytes < Infinity) causes.push(`beyond ${bytesText(retentionBytes)} in a partition, estimated`);
  if (startsCompaction) causes.push('compaction keeps only the newest record of each key');
  if (dropsBucket) causes.push('only in the bucket');
  return causes;
}

const totalOf = (partitions: readonly PartitionExpiry[], field: 'records' | 'expiring'): number =>
  partitions.reduce((sum, one) => sum + (one[field] ?? 0), 0);

function topicLine(partitions: readonly PartitionExpiry[]): string {
  const counts = `up to ${countText(totalOf(partitions, 'expiring'))} of ${countText(totalOf(partitions, 'records'))} records`;
  const causes = [...new Set(partitions.flatMap(({ limits }) => causesOf(limits)))].join('; ');
  const silent = partitions.filter(({ expiring }) => expiring === undefined).length;
  const gap = silent === 0 ? '' : `; ${silent} of its partitions did not answer, and may lose more`;
  return `  ${partitions[0]!.topic}: ${counts} (${causes})${gap}\n`;
}

/** The text is empty if it is certain that no record expires now. */
export function expiryWarning(partitions: readonly PartitionExpiry[]): string {
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic).values()]
    .filter((own) => own.some(({ expiring }) => expiring !== 0))
    .sort((left, right) => totalOf(right, 'expiring') - totalOf(left, 'expiring'));
  if (topics.length === 0) return '';
  const lines = topics.slice(0, namedTopicsMax).map(topicLine);
  const rest = topics.slice(namedTopicsMax);
  if (rest.length > 0)
    lines.push(`  and ${rest.length} more: up to ${countText(totalOf(rest.flat(), 'expiring'))} records\n`);
  return `With this change, records expire at once:\n${lines.join('')}`;
}

/** Rejects with CommandError if the user declines, and with ApiError if the change is invalid. A dry run only warns. */
export async function confirmExpiry(
  cluster: Cluster,
  scope: ChangeScope,
  change: ConfigChange,
  { yes, dryRun }: { readonly yes: boolean; readonly dryRun: boolean },
): Promise<void> {
  const { topic, brokerId } = scope;
  const keys = topic === undefined ? brokerExpiryKeys : topicExpiryKeys;
  if (yes || !canAsk() || !keys.some((key) => change.set.has(key) || change.remove.includes(key))) return;
  const type = topic === undefined ? 'broker' : 'topic';
  await alterConfigs(cluster, { type, name: String(topic ?? brokerId ?? '') }, change, {
    validateOnly: true,
  });
  const source = (topic ?? brokerId) === undefined ? 'default-broker' : type;
  const warning = await countExpiry(cluster, scope, { ...change, source }).then(
    expiryWarning,
    (error: unknown) => {
      if (!(error instanceof KafkaClientError)) throw error;
      return `With this change, records may expire at once. They could not be counted: ${error.message}\n`;
    },
  );
  if (warning === '') return;
  process.stderr.write(printableLines(warning));
  if (!dryRun && !(await confirmed('Expired records are deleted for good. Make the change?')))
    throw new CommandError('nothing was changed');
}
