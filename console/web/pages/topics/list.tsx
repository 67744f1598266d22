/** All topics. */
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';

import { isUserTopic } from '../../../api/names.ts';
import type { TopicSummary } from '../../../api/topics.ts';
import { path } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Link, useQuery } from '../../shell/router.tsx';
import { Button, SelectField } from '../../ui/controls.tsx';
import { formatCount, plural, sameByteUnit, samePeriod } from '../../ui/format.ts';
import { GapNotice } from '../../ui/gaps.tsx';
import { Badge, Card, PageHeader } from '../../ui/layout.tsx';
import { Empty, Loaded } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { numberColumn, unitColumn } from './columns.ts';
import { CreateDialog } from './create-dialog.tsx';
import { Health } from './frame.tsx';
import { partitionTotals } from './sizes.ts';

const columns: readonly Column<TopicSummary>[] = [
  {
    id: 'name',
    title: 'Name',
    sort: ({ name }) => name,
    cell: ({ name, isCompacted }) => (
      <>
        <Link to={path`/topics/${name}`}>{name}</Link> {isCompacted && <Badge>Compacted</Badge>}
      </>
    ),
  },
  {
    id: 'health',
    title: 'Replicas',
    sort: (topic) => -(1e6 * topic.offlinePartitions + topic.underReplicatedPartitions),
    cell: (topic) => (
      <span class="topic-replicas">
        <span class="muted">{topic.replicationFactor}×</span> <Health topic={topic} />
      </span>
    ),
  },
  { ...numberColumn('Partitions', (topic) => topic.partitionCount, formatCount), optional: true },
  { ...numberColumn('Groups', (topic) => topic.groupCount, formatCount), optional: true },
  { ...numberColumn('Offsets', (topic) => topic.offsetCount, formatCount), optional: true },
  { ...unitColumn('Rate', (topic: TopicSummary) => topic.offsetsPerSecond, samePeriod), optional: true },
  unitColumn('Size', (topic) => topic.sizeBytes, sameByteUnit),
];

const columnsWithBucket: readonly Column<TopicSummary>[] = [
  ...columns,
  { ...unitColumn('In the bucket', (topic) => topic.bucketBytes, sameByteUnit), optional: true },
];

const filters: readonly { value: string; label: string; fits: (topic: TopicSummary) => boolean }[] = [
  { value: '', label: 'Without internal topics', fits: isUserTopic },
  { value: 'all', label: 'With internal topics', fits: () => true },
  {
    value: 'unhealthy',
    label: 'Not in sync',
    fits: (topic) => topic.underReplicatedPartitions + topic.offlinePartitions > 0,
  },
];

function summaryOf(topics: readonly TopicSummary[]): string {
  const own = topics.filter(isUserTopic);
  const partitions = own.reduce((sum, topic) => sum + topic.partitionCount, 0);
  const all = topics.reduce((sum, topic) => sum + topic.partitionCount, 0);
  return `${plural(own.length, 'topic')} · ${partitionTotals(partitions, all - partitions)}`;
}

export default function Topics(): JSX.Element {
  const poll = usePoll('GET /topics');
  const [isCreating, setCreating] = useState(false);
  const [show, setShow] = useQuery('show');
  const filter = filters.find(({ value }) => value === show) ?? filters[0]!;
  const rows = useMemo(() => poll.data?.topics.filter(filter.fits) ?? [], [poll.data, filter]);
  const empty =
    show === 'unhealthy' ? (
      <Empty icon="good" title="All partitions are in sync" />
    ) : (
      <Empty icon="topic" title="No topics">
        Create one. On a secured cluster, you see only the topics that you may describe.
      </Empty>
    );
  return (
    <>
      <PageHeader
        title="Topics"
        description={poll.data ? summaryOf(poll.data.topics) : '\u00a0'}
        actions={
          <>
            <Link to="/kept-records" class="button">
              Kept records
            </Link>
            <Link to="/deleted-topics" class="button">
              Deleted topics
            </Link>
            <Button kind="primary" icon="plus" writes onClick={() => setCreating(true)}>
              Create topic
            </Button>
          </>
        }
      />
      <Loaded from={poll}>
        {({ gaps }) => (
          <>
            <GapNotice gaps={gaps} missing="Offsets, rates and groups may be too low." />
            <Card flush>
              <Table
                label="Topics"
                rows={rows}
                columns={
                  rows.some(({ bucketBytes }) => bucketBytes !== undefined) ? columnsWithBucket : columns
                }
                rowKey={({ name }) => name}
                search={({ name }) => name}
                toolbar={
                  <SelectField
                    label="Show"
                    hideLabel
                    value={filter.value}
                    options={filters}
                    onChange={setShow}
                  />
                }
                empty={empty}
              />
            </Card>
          </>
        )}
      </Loaded>
      {isCreating && <CreateDialog onClose={() => setCreating(false)} />}
    </>
  );
}
