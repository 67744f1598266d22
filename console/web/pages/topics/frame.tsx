/** What all tabs of a topic share: its header, its notices and the tabs. */
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { TopicDetail, TopicSummary } from '../../../api/topics.ts';
import { path } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Button } from '../../ui/controls.tsx';
import { formatBytes, formatCount, formatDuration, formatRate, plural } from '../../ui/format.ts';
import { GapNotice } from '../../ui/gaps.tsx';
import { Badge, PageHeader, Tabs } from '../../ui/layout.tsx';
import { Loaded, Notice, OwnedNotice } from '../../ui/states.tsx';
import { RightsOn } from '../../ui/rights.tsx';
import { KeptNotice } from '../kept/hint.tsx';
import { DeleteDialog } from './delete-dialog.tsx';
import { mayBeDeleted, MirroredNotice } from './mirrored.tsx';
import { sizeText } from './sizes.ts';

const tabs = {
  Timeline: '',
  Records: '/records',
  Partitions: '/partitions',
  Clients: '/clients',
  Groups: '/groups',
  Schemas: '/schemas',
  Settings: '/settings',
};

export function Health({ topic }: { topic: TopicSummary }): JSX.Element {
  if (topic.offlinePartitions > 0)
    return <Badge tone="bad">{formatCount(topic.offlinePartitions)} without leader</Badge>;
  if (topic.underReplicatedPartitions > 0)
    return <Badge tone="warn">{formatCount(topic.underReplicatedPartitions)} not in sync</Badge>;
  return <Badge tone="good">In sync</Badge>;
}

const factsOf = (topic: TopicDetail): string =>
  [
    plural(topic.partitionCount, 'partition'),
    plural(topic.replicationFactor, 'replica'),
    topic.offsetCount !== undefined && plural(topic.offsetCount, 'offset'),
    sizeText(topic),
    topic.offsetsPerSecond !== undefined && formatRate(topic.offsetsPerSecond),
    topic.retentionMs !== undefined && `kept for ${formatDuration(topic.retentionMs)}`,
    topic.retentionBytes !== undefined && `at most ${formatBytes(topic.retentionBytes)} a partition`,
  ]
    .filter(Boolean)
    .join(' · ');

function foldText({ from, to, phase }: NonNullable<TopicDetail['fold']>): string {
  if (phase === 'undo') return `The fold is being undone. All ${from} partitions take writes again.`;
  if (phase === 'gone') return 'The closed partitions are gone. Restart producers that use librdkafka.';
  return `Partitions from ${to} on are closed, and their writes go to the others. They stay readable until they are empty.`;
}

interface FrameProps {
  readonly name: string;
  readonly tab: keyof typeof tabs;
  readonly children: (topic: TopicDetail, refresh: () => void) => ComponentChildren;
}

export function TopicFrame({ name, tab, children }: FrameProps): JSX.Element {
  const address = path`/topics/${name}`;
  const poll = usePoll('GET /topics/:topic', { params: { topic: name } });
  const [isDeleting, setDeleting] = useState(false);
  const topic = poll.data;
  return (
    <RightsOn type="Topic" name={name}>
      <PageHeader
        title={name}
        parent={{ label: 'Topics', to: '/topics' }}
        description={topic ? factsOf(topic) : '\u00a0'}
        badges={
          topic && (
            <>
              <Health topic={topic} />
              {topic.isCompacted && <Badge>Compacted</Badge>}
              {topic.isInternal && <Badge>Internal</Badge>}
              {topic.mirror && <Badge tone="info">Mirrored</Badge>}
              {topic.owner && <Badge tone="info">Kubernetes</Badge>}
            </>
          )
        }
        actions={
          topic?.isInternal === false &&
          mayBeDeleted(topic) && (
            <Button icon="trash" writes needs="Delete" onClick={() => setDeleting(true)}>
              Delete topic
            </Button>
          )
        }
      />
      <Tabs
        label="Topic"
        current={tab}
        tabs={Object.entries(tabs).map(([label, end]) => ({ label, to: address + end }))}
      />
      <Loaded from={poll}>
        {(detail) => (
          <>
            <GapNotice gaps={detail.gaps} missing="Some offsets and groups are missing." />
            <KeptNotice topic={name} />
            {detail.mirror && <MirroredNotice mirror={detail.mirror} />}
            {detail.fold && (
              <Notice title={`Fold from ${detail.fold.from} to ${detail.fold.to} partitions`}>
                {foldText(detail.fold)}
              </Notice>
            )}
            {detail.owner && (tab === 'Settings' || tab === 'Partitions') && (
              <OwnedNotice owner={detail.owner} />
            )}
            {children(detail, poll.refresh)}
          </>
        )}
      </Loaded>
      {isDeleting && topic && <DeleteDialog topic={topic} onClose={() => setDeleting(false)} />}
    </RightsOn>
  );
}
