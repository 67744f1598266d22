/** The page of one group. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { dangerMs } from '../../../api/group-urgency.ts';
import type { GroupDetail } from '../../../api/groups.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { navigate, type PageProps, setQuery, useLocation } from '../../shell/router.tsx';
import { Button } from '../../ui/controls.tsx';
import { ConfirmByName, Dialog } from '../../ui/dialog.tsx';
import { formatCompact, formatCount, formatDuration, plural } from '../../ui/format.ts';
import { GapNotice } from '../../ui/gaps.tsx';
import { HistoryCard } from '../../ui/history-card.tsx';
import { Badge, CodeBlock, PageHeader, Stat, Stats, Time } from '../../ui/layout.tsx';
import { Loaded, Notice } from '../../ui/states.tsx';
import { toast } from '../../ui/toasts.tsx';
import { RightsOn } from '../../ui/rights.tsx';
import { Queue } from '../queues/queue.tsx';
import { DeleteOffsetsDialog } from './delete-offsets.tsx';
import { Diagnosis, UncommittedNotice } from './diagnosis.tsx';
import { expiryText, groupName, GroupState, lagTone } from './marks.tsx';
import { OwnerNotice } from './owner.tsx';
import { ResetDialog } from './reset.tsx';
import { LossesCard, MembersCard, PartitionsCard, TopicsCard, totalOf } from './tables.tsx';

const reasons: Readonly<Record<string, string>> = {
  member_joined: 'A member joined',
  member_left: 'A member left',
  member_expired: 'A member timed out',
  sync_timeout: 'A member did not fetch its assignment in time',
  subscription_changed: 'A subscription or a topic changed',
  coordinator_loaded: 'The coordinator changed',
  requested: 'An administrator requested it',
};

function RetentionNotice({ group: { partitions } }: { group: GroupDetail }): JSX.Element | null {
  const lost = totalOf(partitions, 'lostRecords');
  const soonestMs = partitions.reduce(
    (min, { expiresInMs = Infinity }) => Math.min(min, expiresInMs),
    Infinity,
  );
  const expiry = soonestMs < dangerMs && `Unread records expire ${expiryText(soonestMs)}`;
  const step = 'Add consumers, or raise the retention of the topic.';
  if (lost === 0n)
    return expiry ? (
      <Notice tone="warn" title={expiry}>
        At its present speed, the group will not reach them in time. {step}
      </Notice>
    ) : null;
  return (
    <Notice
      tone="bad"
      title={`${plural(Number(lost), 'record was', 'records were')} deleted before this group read them`}
    >
      Retention removed them, or somebody deleted them by hand.{' '}
      {expiry ? `${expiry}. ${step}` : 'If it was retention, raise it, or let the group read sooner.'}
    </Notice>
  );
}

/** The last member that leaves causes no rebalance, so the reason alone would hide that the group is empty now. */
const rebalanceText = (reason: string, { members }: GroupDetail): string =>
  (reasons[reason] ?? reason) + (members.length === 0 ? '. All members have left since' : '');

function Figures({ group }: { group: GroupDetail }): JSX.Element {
  const { lastRebalance: last, partitions } = group;
  const topics = new Set(partitions.map(({ topic }) => topic)).size;
  const counted = partitions.filter(({ lag }) => lag !== undefined).length;
  const all = partitions.length + group.otherPartitions.length;
  const share = counted < all ? `${formatCount(counted)} of ` : '';
  return (
    <Stats>
      <Stat
        label="Lag in time"
        value={formatDuration(group.lagMs)}
        tone={lagTone(group.lagMs)}
        hint="oldest unread record"
      />
      <Stat
        label="Lag in offsets"
        value={formatCount(group.lag)}
        hint={`in ${share}${plural(all, 'partition')} of ${plural(topics, 'topic')}`}
      />
      <Stat
        label="Members"
        value={formatCount(group.members.length)}
        hint={`${group.assignor ? `${group.assignor} assignor, ` : ''}coordinator\u00a0${group.coordinator}`}
      />
      {group.canFenceMembers && (
        <Stat
          label="Last rebalance"
          value={last ? <Time ms={last.timeMs} relative /> : '–'}
          hint={last ? rebalanceText(last.reason, group) : 'none since the coordinator started'}
        />
      )}
    </Stats>
  );
}

const Progress = ({ group }: { group: GroupDetail }): JSX.Element => (
  <>
    <Figures group={group} />
    <div class="columns">
      <HistoryCard title="Lag in time" label="Lag" history={group.lagMsHistory} format={formatDuration} />
      <HistoryCard title="Lag in offsets" label="Lag" history={group.lagHistory} format={formatCompact} />
    </div>
    <TopicsCard group={group} />
    <PartitionsCard group={group} />
    <MembersCard group={group} />
    <LossesCard group={group} />
  </>
);

function DeleteDialog({ group, onClose }: { group: GroupDetail; onClose: () => void }): JSX.Element {
  const { groupId, members, owner } = group;
  const run = async (): Promise<void> => {
    await request('DELETE /groups/:group', { params: { group: groupId } });
    toast(`Deleted the group ${groupName(groupId)}.`, 'good');
    navigate('/groups');
  };
  const owned = owner && (
    <OwnerNotice owner={owner}>
      To delete the group with the resource, set this, and then delete the resource.
      <CodeBlock text={'spec:\n  deletionPolicy: Delete'} label="YAML of the change" />
    </OwnerNotice>
  );
  if (members.length > 0)
    return (
      <Dialog title="Delete group" onClose={onClose}>
        {owned}
        <p>The group has {plural(members.length, 'member')}. Stop its consumers first.</p>
      </Dialog>
    );
  return (
    <ConfirmByName title="Delete group" name={groupId} label="Delete group" run={run} onClose={onClose}>
      {owned}
      <p>
        This deletes the committed offsets of the group, and cannot be undone. Its next consumers start where{' '}
        <code>{group.type === 'share' && 'share.'}auto.offset.reset</code> says.
      </p>
    </ConfirmByName>
  );
}

export default function Group({ params }: PageProps): JSX.Element {
  const groupId = params['group']!;
  const poll = usePoll('GET /groups/:group', { params: { group: groupId } });
  const isResetting = useLocation().query.has('reset');
  const [isDeleting, setDeleting] = useState(false);
  const [isDeletingOffsets, setDeletingOffsets] = useState(false);
  const { data } = poll;
  return (
    <RightsOn type="Group" name={groupId}>
      <PageHeader
        title={groupName(groupId)}
        parent={{ label: 'Groups', to: '/groups' }}
        badges={
          data && (
            <>
              <GroupState
                state={data.state}
                isStuck={data.isStuck || data.obstacles.some(({ code }) => code === 'stalled')}
              />
              <Badge>{data.type === 'share' ? 'share group' : `${data.type} protocol`}</Badge>
            </>
          )
        }
        actions={
          data && (
            <>
              <Button icon="undo" onClick={() => setQuery({ reset: 'earliest' }, { push: true })}>
                Reset offsets
              </Button>
              {data.type !== 'share' && data.topics.length > 0 && (
                <Button icon="cut" writes needs="Delete" onClick={() => setDeletingOffsets(true)}>
                  Delete offsets
                </Button>
              )}
              <Button icon="trash" writes needs="Delete" onClick={() => setDeleting(true)}>
                Delete group
              </Button>
            </>
          )
        }
      />
      <Loaded from={poll}>
        {(group) => (
          <>
            <GapNotice gaps={group.gaps} missing="The lag in some partitions may be missing." />
            {group.owner && <OwnerNotice owner={group.owner}>A reset shows its YAML.</OwnerNotice>}
            {group.waitReason !== undefined && (
              <Notice tone="warn" title="Members wait to join this group">
                {group.waitReason}
              </Notice>
            )}
            <Diagnosis group={group} />
            <RetentionNotice group={group} />
            <UncommittedNotice group={group} />
            {group.type === 'share' ? <Queue group={group} /> : <Progress group={group} />}
            {isResetting && <ResetDialog group={group} onDone={poll.refresh} />}
            {isDeletingOffsets && (
              <DeleteOffsetsDialog
                group={group}
                onClose={() => setDeletingOffsets(false)}
                onDone={poll.refresh}
              />
            )}
            {isDeleting && <DeleteDialog group={group} onClose={() => setDeleting(false)} />}
          </>
        )}
      </Loaded>
    </RightsOn>
  );
}
