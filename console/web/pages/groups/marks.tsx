/** Small parts that the pages of groups and the overview share. */
import type { JSX } from 'preact';

import type { GroupSummary } from '../../../api/groups.ts';
import type { Series } from '../../../api/sampled.ts';
import { path } from '../../data/api.ts';
import { Link } from '../../shell/router.tsx';
import { Chart } from '../../ui/chart.tsx';
import { formatCount, formatDuration } from '../../ui/format.ts';
import { Badge, Card, type Tone } from '../../ui/layout.tsx';
import type { Column } from '../../ui/table.tsx';

const states: Readonly<Record<string, readonly [string, Tone]>> = {
  Stable: ['Stable', 'good'],
  Empty: ['No members', 'neutral'],
  PreparingRebalance: ['Rebalancing', 'warn'],
  CompletingRebalance: ['Rebalancing', 'warn'],
  Assigning: ['Rebalancing', 'warn'],
  Reconciling: ['Rebalancing', 'warn'],
};

export function GroupState({ state }: { state: string }): JSX.Element {
  const [label, tone] = states[state] ?? [state || 'Unknown', 'neutral'];
  return <Badge tone={tone}>{label}</Badge>;
}

export const groupName = (groupId: string): string => (groupId === '' ? '(empty id)' : groupId);

/** Streams groups have no page. */
export const GroupLink = ({ group: { groupId, type } }: { group: GroupSummary }): JSX.Element =>
  type === 'streams' ? (
    <span>{groupId}</span>
  ) : (
    <Link to={path`/groups/${groupId}`}>{groupName(groupId)}</Link>
  );

export const TopicLink = ({ topic }: { topic: string }): JSX.Element => (
  <Link to={path`/topics/${topic}`}>{topic}</Link>
);

export const exact = (count: string | undefined): bigint | undefined =>
  count === undefined ? undefined : BigInt(count);

export const lagTone = (lagMs = 0): Tone | undefined => (lagMs >= 300_000 ? 'warn' : undefined);

export const lagColumns: readonly Column<Pick<GroupSummary, 'lag' | 'lagMs'>>[] = [
  {
    id: 'lag',
    title: 'Lag (offsets)',
    numeric: true,
    cell: ({ lag }) => formatCount(lag),
    sort: ({ lag }) => exact(lag),
  },
  {
    id: 'behind',
    title: 'Behind',
    numeric: true,
    cell: ({ lagMs }) => <span class={lagTone(lagMs)}>{formatDuration(lagMs)}</span>,
    sort: ({ lagMs }) => lagMs,
  },
];

interface HistoryProps {
  readonly title: string;
  readonly label: string;
  readonly history: Series;
  readonly format: (value: number) => string;
}

export const HistoryCard = ({
  title,
  label,
  history: { timesMs, values },
  format,
}: HistoryProps): JSX.Element => (
  <Card title={title} actions={<small class="muted">up to the last hour</small>}>
    {values.filter((value) => value !== null).length < 2 ? (
      <p class="history-pending muted">The console is collecting samples for this chart.</p>
    ) : (
      <Chart label={title} timesMs={timesMs} series={[{ label, values }]} format={format} height={160} />
    )}
  </Card>
);
