/** The body of the page of a share group. */
import type { JSX } from 'preact';

import type { GroupDetail, PartitionProgress } from '../../../api/groups.ts';
import type { QueueBacklog } from '../../../api/queues.ts';
import { path, withQuery } from '../../data/api.ts';
import { useLocation } from '../../shell/router.tsx';
import { formatCompact, formatCount, formatDuration } from '../../ui/format.ts';
import { HistoryCard } from '../../ui/history-card.tsx';
import { Card, Stat, Stats, Tabs } from '../../ui/layout.tsx';
import { Empty, Notice } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { lagTone } from '../groups/marks.tsx';
import { Committed, LossesCard, MembersCard, partitionColumn, topicColumn } from '../groups/tables.tsx';
import { backlogColumns } from './backlog.tsx';
import { DeadLetters } from './dead-letters.tsx';
import { QueueSettings } from './settings.tsx';

type QueueProps = { readonly group: GroupDetail };

function waitingText({ waitingForBackoff, waitingForKey, waitingForDeadLetter }: QueueBacklog): string {
  const reasons = {
    'a retry': waitingForBackoff,
    'their key': waitingForKey,
    'a dead letter': waitingForDeadLetter,
  };
  const parts = Object.entries(reasons).filter(([, count]) => count !== '0');
  return (
    parts.map(([reason, count]) => `${formatCount(count)} for ${reason}`).join(', ') || 'for a retry or a key'
  );
}

const Figures = ({ group: { backlog, lag, lagMs, members } }: QueueProps): JSX.Element => (
  <Stats>
    {backlog ? (
      <>
        <Stat label="Ready" value={formatCount(backlog.ready)} hint="free for a worker" />
        <Stat label="Locked" value={formatCount(backlog.locked)} hint="workers hold them" />
        <Stat label="Waiting" value={formatCount(backlog.waiting)} hint={waitingText(backlog)} />
      </>
    ) : (
      <Stat label="Unfinished" value={formatCount(lag)} hint="records" />
    )}
    <Stat
      label="Oldest"
      value={formatDuration(lag === '0' ? undefined : lagMs)}
      tone={lagTone(lagMs)}
      hint="unfinished record"
    />
    <Stat label="Members" value={formatCount(members.length)} />
  </Stats>
);

function Backlog({ group }: QueueProps): JSX.Element {
  const columns: Column<PartitionProgress>[] = [
    topicColumn,
    partitionColumn,
    {
      id: 'start',
      title: 'Start offset',
      numeric: true,
      optional: true,
      cell: (row) => <Committed row={row} />,
    },
    {
      id: 'end',
      title: 'End',
      numeric: true,
      optional: true,
      cell: ({ endOffset }) => formatCount(endOffset),
    },
    ...backlogColumns(group.partitions),
  ];
  return (
    <>
      <Figures group={group} />
      <div class="columns">
        <HistoryCard
          title="Unfinished records"
          label="Records"
          history={group.lagHistory}
          format={formatCompact}
        />
        <HistoryCard
          title="Age of the oldest"
          label="Age"
          history={group.lagMsHistory}
          format={formatDuration}
        />
      </div>
      <Card title="Partitions" flush>
        <Table
          label="Partitions"
          id="partitions"
          rows={group.partitions}
          columns={columns}
          rowKey={({ topic, partition }) => `${partition} ${topic}`}
          pageSize={25}
          empty={<Empty title="No partitions">They appear when a member subscribes to a topic.</Empty>}
        />
      </Card>
      <MembersCard group={group} />
      <LossesCard group={group} />
    </>
  );
}

const tabs = { backlog: 'Backlog', 'dead-letters': 'Dead letters', settings: 'Settings' } as const;

export function Queue({ group }: QueueProps): JSX.Element {
  const asked = useLocation().query.get('tab');
  const tab = asked === 'dead-letters' || asked === 'settings' ? asked : 'backlog';
  const address = path`/groups/${group.groupId}`;
  const links = Object.entries(tabs).map(([id, label]) => ({
    label,
    to: withQuery(address, { tab: id === 'backlog' ? undefined : id }),
  }));
  const problem = group.backlog?.deadLetterError;
  return (
    <>
      {problem !== undefined && (
        <Notice tone="bad" title={`Dead letters cannot be written: ${problem}`}>
          Their records wait, and nothing is lost. Correct the topic that{' '}
          <code>errors.deadletterqueue.topic.name</code> names.
        </Notice>
      )}
      <Tabs label="Parts of the queue" current={tabs[tab]} tabs={links} />
      {tab === 'backlog' && <Backlog group={group} />}
      {tab === 'dead-letters' && <DeadLetters groupId={group.groupId} />}
      {tab === 'settings' && <QueueSettings groupId={group.groupId} />}
    </>
  );
}
