/** The backlog of share groups in the tables of the list, the overview and the page of a group. */
import type { JSX } from 'preact';

import type { GroupSummary } from '../../../api/groups.ts';
import { formatCount, formatDuration } from '../../ui/format.ts';
import { Badge, Card } from '../../ui/layout.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { exact, GroupLink, GroupState, lagTone } from '../groups/marks.tsx';

type Backlogged = Pick<GroupSummary, 'backlog' | 'lag' | 'lagMs'>;

const states = { ready: 'Ready', locked: 'Locked', waiting: 'Waiting' } as const;

/** Apache Kafka knows only the sum of the three states. */
export function backlogColumns(rows: readonly Backlogged[]): Column<Backlogged>[] {
  const counts = Object.entries(states).map(([id, title]): Column<Backlogged> => {
    const of = ({ backlog }: Backlogged): string | undefined => backlog?.[id as keyof typeof states];
    return { id, title, numeric: true, cell: (row) => formatCount(of(row)), sort: (row) => exact(of(row)) };
  });
  const sum: Column<Backlogged> = {
    id: 'lag',
    title: 'Unfinished',
    numeric: true,
    cell: ({ lag }) => formatCount(lag),
    sort: ({ lag }) => exact(lag),
  };
  const oldest: Column<Backlogged> = {
    id: 'oldest',
    title: 'Oldest',
    numeric: true,
    cell: ({ lag, lagMs }) => (
      <span class={lagTone(lagMs)}>{formatDuration(lag === '0' ? undefined : lagMs)}</span>
    ),
    sort: ({ lagMs }) => lagMs,
  };
  return [
    ...(rows.some(({ backlog, lag }) => backlog === undefined && lag !== undefined) ? [sum] : counts),
    oldest,
  ];
}

const nameColumns: readonly Column<GroupSummary>[] = [
  {
    id: 'name',
    title: 'Share group',
    sort: ({ groupId }) => groupId,
    cell: (group) => (
      <>
        <GroupLink group={group} />{' '}
        {group.backlog?.deadLetterError !== undefined && <Badge tone="bad">Dead letters fail</Badge>}
      </>
    ),
  },
  { id: 'state', title: 'State', optional: true, cell: ({ state }) => <GroupState state={state} /> },
  { id: 'topics', title: 'Topics', optional: true, cell: ({ topics }) => topics.join(', ') || '–' },
];

export const QueuesCard = ({ groups }: { groups: readonly GroupSummary[] }): JSX.Element | null =>
  groups.length === 0 ? null : (
    <Card title="Queues" flush>
      <Table
        label="Queues"
        id="queues"
        rows={groups}
        columns={[...nameColumns, ...backlogColumns(groups)]}
        rowKey={({ groupId }) => groupId}
        defaultSort="-oldest"
        pageSize={25}
      />
    </Card>
  );
