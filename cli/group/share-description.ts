/** The part of `caudal group describe` for share groups. Only Caudal tells what records wait for; on Apache Kafka, these are dashes. */
import { printable } from '../../common/base/printable.ts';
import type { Cluster } from '../../client/cluster.ts';
import { groupRetention, type PartitionRetention } from '../../client/groups/group-retention.ts';
import {
  type ShareBacklog,
  shareBacklog,
  type SharePartitionState,
  totalBacklog,
  waitingOf,
} from '../../client/share/share-backlog.ts';
import { type ShareGroupDescription, shareGroupSettings } from '../../client/share/share-groups.ts';
import { type Cell, table } from '../terminal/table.ts';
import { retentionText, retentionValue } from './retention.ts';

export interface ShareGroupState {
  readonly description: ShareGroupDescription;
  readonly partitions: readonly SharePartitionState[];
  /** The settings that the group has of its own. */
  readonly configs: Readonly<Record<string, string | null>>;
  readonly retention: readonly PartitionRetention[];
  readonly nowMs: number;
}

export async function shareGroupState(
  cluster: Cluster,
  description: ShareGroupDescription,
): Promise<ShareGroupState> {
  const { groupId } = description;
  const own = (await shareGroupSettings(cluster, groupId))?.filter(({ source }) => source === 'group') ?? [];
  return {
    description,
    partitions: await shareBacklog(cluster, groupId),
    configs: Object.fromEntries(own.map(({ name, value }) => [name, value])),
    retention: await groupRetention(cluster, groupId),
    nowMs: Date.now(),
  };
}

function totalLagOf({ partitions }: ShareGroupState): number | undefined {
  const known = partitions.flatMap(({ lag }) => lag ?? []);
  return known.length === 0 ? undefined : known.reduce((sum, lag) => sum + lag);
}

const oldestSecondsOf = (backlog: ShareBacklog | undefined, nowMs: number): number | undefined =>
  backlog?.oldestTimestampMs === undefined
    ? undefined
    : Math.max(0, nowMs - backlog.oldestTimestampMs) / 1000;

const backlogTitles = (wide: boolean): string[] => [
  'READY',
  'LOCKED',
  'WAITING',
  ...(wide ? ['FOR-BACKOFF', 'FOR-KEY', 'FOR-DEAD-LETTER', 'USEFUL-WORKERS'] : []),
  'OLDEST-SECONDS',
];

function backlogCells(backlog: ShareBacklog | undefined, nowMs: number, wide: boolean): Cell[] {
  if (backlog === undefined) return backlogTitles(wide).map(() => '-');
  const { ready, locked, waitingForBackoff, waitingForKey, waitingForDeadLetter, usefulWorkers } = backlog;
  const details = wide ? [waitingForBackoff, waitingForKey, waitingForDeadLetter, usefulWorkers] : [];
  return [ready, locked, waitingOf(backlog), ...details, oldestSecondsOf(backlog, nowMs)?.toFixed(1) ?? '-'];
}

export function shareGroupText(state: ShareGroupState, wide: boolean): string {
  const { description, partitions, nowMs } = state;
  const head = [
    ['GROUP', description.groupId],
    ['TYPE', description.type],
    ['STATE', description.state],
    ['GENERATION', description.generation ?? '-'],
    ['COORDINATOR', description.coordinator],
    ['MEMBERS', description.members.length],
    ['TOTAL-LAG', totalLagOf(state) ?? '-'],
    ...Object.entries(state.configs).map(([name, value]) => ['CONFIG', `${name}=${value}`]),
  ];
  const rows = partitions.map(({ topic, partition, startOffset, lag, backlog }) => [
    topic,
    partition,
    startOffset ?? '-',
    lag ?? '-',
    ...backlogCells(backlog, nowMs, wide),
  ]);
  const members = description.members.map(({ memberId, host, clientId, assignment = [] }) => [
    memberId,
    host,
    clientId,
    assignment.map((one) => `${one.topic}:${one.partitions.join(',')}`).join(' ') || '-',
  ]);
  const problems = partitions.flatMap(({ topic, partition, backlog, error }) => {
    const reason = backlog?.deadLetterError;
    const problem = reason === undefined ? error?.message : `dead letters cannot be written: ${reason}`;
    return problem === undefined ? [] : `${topic}-${partition}: ${printable(problem)}\n`;
  });
  const sections = [
    head.map(([title, value]) => `${String(title).padEnd(11)}  ${printable(String(value))}\n`).join(''),
    rows.length > 0 ? table(['TOPIC', 'PARTITION', 'START-OFFSET', 'LAG', ...backlogTitles(wide)], rows) : '',
    members.length > 0 ? table(['CONSUMER-ID', 'HOST', 'CLIENT-ID', 'ASSIGNMENT'], members) : '',
    problems.join(''),
  ];
  return `${sections.filter((section) => section !== '').join('\n')}${retentionText(state.retention)}`;
}

function backlogValue(backlog: ShareBacklog | undefined, nowMs: number): object | null {
  if (backlog === undefined) return null;
  const { oldestTimestampMs: _, deadLetterError = null, ...counts } = backlog;
  return {
    ...counts,
    waiting: waitingOf(backlog),
    oldestSeconds: oldestSecondsOf(backlog, nowMs) ?? null,
    deadLetterError,
  };
}

export function shareGroupValue(state: ShareGroupState): unknown {
  const { description, partitions, configs, nowMs } = state;
  return {
    ...description,
    protocol: description.protocol ?? null,
    totalLag: totalLagOf(state) ?? null,
    backlog: backlogValue(totalBacklog(partitions), nowMs),
    partitions: partitions.map(({ topic, partition, startOffset, lag, backlog, error }) => ({
      topic,
      partition,
      startOffset: startOffset ?? null,
      lagRecords: lag ?? null,
      backlog: backlogValue(backlog, nowMs),
      error: error?.message ?? null,
    })),
    configs,
    retention: retentionValue(state.retention),
  };
}
