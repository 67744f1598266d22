/** The tab with the groups that read a topic. */
import type { JSX } from 'preact';

import type { TopicReader } from '../../../api/topics.ts';
import { path } from '../../data/api.ts';
import { Link, type PageProps } from '../../shell/router.tsx';
import { formatCount, formatDuration } from '../../ui/format.ts';
import { Badge, Card } from '../../ui/layout.tsx';
import { Empty } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { numberColumn } from './columns.ts';
import { TopicFrame } from './frame.tsx';

const columns: readonly Column<TopicReader>[] = [
  {
    id: 'group',
    title: 'Group',
    sort: ({ groupId }) => groupId,
    cell: ({ groupId }) => <Link to={path`/groups/${groupId}`}>{groupId}</Link>,
  },
  {
    id: 'state',
    title: 'State',
    optional: true,
    sort: ({ state }) => state,
    cell: ({ state }) => <Badge tone={state === 'Stable' ? 'good' : 'neutral'}>{state}</Badge>,
  },
  { ...numberColumn('Partitions', (one) => one.partitionCount, formatCount), optional: true },
  numberColumn('Lag in offsets', (one) => one.lag, formatCount),
  numberColumn('Lag in time', (one: TopicReader) => one.lagMs, formatDuration),
];

export default function Readers({ params }: PageProps): JSX.Element {
  const empty = (
    <Empty icon="group" title="No group reads this topic">
      A group appears here when it has committed an offset.
    </Empty>
  );
  return (
    <TopicFrame name={params['topic']!} tab="Groups">
      {({ groups }) => (
        <Card flush>
          <Table
            label="Groups"
            rows={groups}
            columns={columns}
            rowKey={({ groupId }) => groupId}
            defaultSort="-lag-in-time"
            empty={empty}
          />
        </Card>
      )}
    </TopicFrame>
  );
}
