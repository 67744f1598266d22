/** The first page: is the cluster well, and who lags? */
import type { JSX } from 'preact';

import type { GroupSummary } from '../../../api/groups.ts';
import type { ClusterOverview } from '../../../api/overview.ts';
import { usePoll } from '../../data/hooks.ts';
import { Link } from '../../shell/router.tsx';
import { formatByteRate, formatCount, formatRate } from '../../ui/format.ts';
import { GapNotice } from '../../ui/gaps.tsx';
import { HistoryCard } from '../../ui/history-card.tsx';
import { Card, CodeBlock, PageHeader, Stat, Stats } from '../../ui/layout.tsx';
import { Loaded } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { ExpiryNotice, GroupCell, GroupState, lagColumns } from '../groups/marks.tsx';
import { KeptNotice } from '../kept/hint.tsx';
import { QueuesCard } from '../queues/backlog.tsx';
import { partitionTotals } from '../topics/sizes.ts';
import { BackupsCard } from './backups.tsx';
import { DisksCard } from './disks.tsx';
import { HealthBanner } from './health.tsx';
import { MovesCard } from './moves.tsx';

type OverviewProps = { readonly overview: ClusterOverview };

const groupColumns: readonly Column<GroupSummary>[] = [
  { id: 'name', title: 'Group', cell: (group) => <GroupCell group={group} /> },
  {
    id: 'state',
    title: 'State',
    optional: true,
    cell: ({ state, isStuck }) => <GroupState state={state} isStuck={isStuck} />,
  },
  ...lagColumns,
];

/** Like the list of topics, this page counts `_schemas` as internal. */
const userTopicCount = (counts: Pick<ClusterOverview, 'topicCount' | 'schemasPartitionCount'>): number =>
  counts.topicCount - (counts.schemasPartitionCount > 0 ? 1 : 0);

const Figures = ({ overview: { brokerCount, gaps, ...all } }: OverviewProps): JSX.Element => (
  <Stats>
    <Stat
      label="Records written"
      value={formatRate(all.rate)}
      hint={all.byteRate === undefined ? 'not known yet' : `about ${formatByteRate(all.byteRate)}`}
    />
    <Stat
      label="Brokers online"
      value={`${brokerCount - gaps.length} of ${brokerCount}`}
      tone={gaps.length > 0 ? 'warn' : undefined}
    />
    <Stat
      label="Topics"
      value={formatCount(userTopicCount(all))}
      hint={partitionTotals(
        all.partitionCount - all.schemasPartitionCount,
        all.internalPartitionCount + all.schemasPartitionCount,
      )}
    />
    <Stat label="Groups" value={formatCount(all.groupCount)} />
  </Stats>
);

const LaggingCard = ({ overview: { laggingGroups, groupCount } }: OverviewProps): JSX.Element => (
  <Card title="Groups that lag most" actions={<Link to="/groups">All groups</Link>} flush>
    <Table
      label="Lagging groups"
      id="groups"
      rows={laggingGroups}
      columns={groupColumns}
      rowKey={({ groupId }) => groupId}
      empty={
        <p class="card-body muted">
          {groupCount === 0 ? 'No group reads yet.' : 'No consumer group has a known lag.'}
        </p>
      }
    />
  </Card>
);

const commands = [
  'caudal topic create orders',
  'echo hello | caudal produce orders',
  'caudal consume orders --from start',
];

const FirstSteps = (): JSX.Element => (
  <Card title="First steps">
    <p>
      You see no topics yet. Create one on the page <Link to="/topics">Topics</Link>, or write and read a
      first record in a terminal:
    </p>
    <CodeBlock text={commands.join('\n')} label="first commands" />
    <p class="muted">
      <code>caudal dev --demo</code> starts a cluster with sample traffic. On a secured cluster, you see only
      the topics that the access rules allow.
    </p>
  </Card>
);

export default function Overview(): JSX.Element {
  return (
    <>
      <PageHeader title="Overview" />
      <Loaded from={usePoll('GET /overview', { everyMs: 2500 })}>
        {(overview) => (
          <>
            <HealthBanner health={overview.health} />
            <GapNotice gaps={overview.gaps} missing="Some groups, disks and traffic may be missing." />
            <ExpiryNotice groups={[...overview.laggingGroups, ...overview.queues]} />
            <KeptNotice />
            <Figures overview={overview} />
            {overview.backups && <BackupsCard works={overview.backups} />}
            {userTopicCount(overview) === 0 && <FirstSteps />}
            <LaggingCard overview={overview} />
            <QueuesCard groups={overview.queues} />
            <DisksCard disks={overview.disks} />
            <MovesCard moves={overview.moves} plannedCount={overview.plannedMoveCount} />
            {userTopicCount(overview) > 0 && (
              <div class="columns">
                <HistoryCard
                  title="Records written"
                  label="Offsets"
                  history={overview.rateHistory}
                  format={formatRate}
                />
                <HistoryCard
                  title="Bytes written"
                  label="Estimate"
                  history={overview.byteRateHistory}
                  format={formatByteRate}
                />
              </div>
            )}
          </>
        )}
      </Loaded>
    </>
  );
}
