/** Small parts that all pages with groups share. */
import type { JSX } from 'preact';

import type { GroupSummary } from '../../../api/groups.ts';
import { path } from '../../data/api.ts';
import { Link } from '../../shell/router.tsx';
import { formatCount, formatDuration } from '../../ui/format.ts';
import { Badge, type Tone } from '../../ui/layout.tsx';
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
export const GroupLink = ({
  group: { groupId, type },
}: {
  group: { groupId: string; type?: string };
}): JSX.Element =>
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
    title: 'Lag in offsets',
    numeric: true,
    cell: ({ lag }) => formatCount(lag),
    sort: ({ lag }) => exact(lag),
  },
  {
    id: 'behind',
    title: 'Lag in time',
    numeric: true,
    cell: ({ lagMs }) => <span class={lagTone(lagMs)}>{formatDuration(lagMs)}</span>,
    sort: ({ lagMs }) => lagMs,
  },
];
