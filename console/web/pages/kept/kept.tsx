/** The records that have left their logs unasked, by topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import type { KeptOffsets, KeptPlaceGap, TopicKeptRecords } from '../../../api/kept/kept-records.ts';
import { usePoll } from '../../data/hooks.ts';
import { Link, useLocation } from '../../shell/router.tsx';
import { Button } from '../../ui/controls.tsx';
import { formatDuration, sameByteUnit } from '../../ui/format.ts';
import { Card, PageHeader, Time } from '../../ui/layout.tsx';
import { RightsOn } from '../../ui/rights.tsx';
import { Empty, Loaded } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { unitColumn } from '../topics/columns.ts';
import {
  KeptDestroyDialog,
  type KeptDialogProps,
  KeptDownloadDialog,
  KeptGaps,
  KeptProduceDialog,
} from './dialogs.tsx';

type OpenKeptDialog = {
  readonly Form: (props: KeptDialogProps) => JSX.Element;
  readonly topic: TopicKeptRecords;
};

function whereText({ brokerIds, isInBucket }: KeptOffsets): string {
  const brokers = `${brokerIds.length === 1 ? 'Broker' : 'Brokers'} ${brokerIds.join(', ')}`;
  if (brokerIds.length === 0) return 'Bucket';
  return isInBucket ? `${brokers}, bucket` : brokers;
}

const timeColumn = (
  title: string,
  msOf: (range: KeptOffsets) => number | undefined,
): Column<KeptOffsets> => ({
  id: title,
  title,
  optional: true,
  cell(range) {
    const ms = msOf(range);
    return ms === undefined ? '–' : <Time ms={ms} />;
  },
});

const columns: readonly Column<KeptOffsets>[] = [
  { id: 'partition', title: 'Partition', cell: ({ partition }) => partition },
  { id: 'offsets', title: 'Offsets', cell: (one) => `${one.firstOffset} – ${one.lastOffset}` },
  timeColumn('First record', (one) => one.firstTimestampMs),
  timeColumn('Newest record', (one) => one.maxTimestampMs),
  { id: 'reason', title: 'Reason', cell: ({ reason }) => reason },
  { id: 'where', title: 'Where', optional: true, cell: whereText },
  { id: 'destroyed', title: 'Destroyed', cell: (one) => <Time ms={one.expiresAtMs} relative /> },
  { ...unitColumn('Size', (one) => one.sizeBytes, sameByteUnit), optional: true },
];

/** Each card asks for the rights on its topic. Further cards would use up the rate limit of the person. */
const cardsWithRightsMax = 50;

const TopicCard = (props: {
  asksForRights: boolean;
  topic: TopicKeptRecords;
  title: string;
  open: (dialog: OpenKeptDialog) => void;
}): JSX.Element => {
  const { topic, title, open } = props;
  return (
    <Card
      title={title}
      flush
      actions={
        <RightsOn type="Topic" name={props.asksForRights ? topic.name : undefined}>
          <span class="row">
            <Button icon="download" onClick={() => open({ Form: KeptDownloadDialog, topic })}>
              Download
            </Button>
            <Button icon="undo" writes needs="Write" onClick={() => open({ Form: KeptProduceDialog, topic })}>
              Produce again
            </Button>
            <Button
              icon="trash"
              writes
              needs="Delete"
              onClick={() => open({ Form: KeptDestroyDialog, topic })}
            >
              Destroy kept records
            </Button>
          </span>
        </RightsOn>
      }
    >
      <Table
        label={`Kept records of ${title}`}
        id={topic.topicId}
        rows={topic.ranges}
        columns={columns}
        rowKey={({ partition, firstOffset, reason }) => `${partition} ${firstOffset} ${reason}`}
      />
    </Card>
  );
};

/** A deleted topic and its successor have the same name. */
const titleOf = ({ name, topicId }: TopicKeptRecords, all: readonly TopicKeptRecords[]): string =>
  all.some((other) => other.name === name && other.topicId !== topicId) ? `${name} (${topicId})` : name;

export default function KeptRecordsPage(): JSX.Element {
  const only = useLocation().query.get('topic') ?? undefined;
  // Each answer costs requests to the bucket.
  const poll = usePoll('GET /kept-records', { query: { topic: only }, everyMs: 60_000 });
  const [dialog, setDialog] = useState<OpenKeptDialog>();
  const [partial, setPartial] = useState<{ title: string; gaps: readonly KeptPlaceGap[] }>();
  const keepMs = poll.data?.keepMs ?? 0;
  const open = (next: OpenKeptDialog): void => {
    setPartial(undefined);
    setDialog(next);
  };
  const close = (): void => {
    setDialog(undefined);
    poll.refresh();
  };
  return (
    <>
      <PageHeader
        title="Kept records"
        parent={{ label: 'Topics', to: '/topics' }}
        description={
          keepMs > 0 &&
          `Records that an election, a restore or a mirror removes are kept for ${formatDuration(keepMs)}, unless a disk gets nearly full.`
        }
        actions={
          only !== undefined && (
            <Link to="/kept-records" class="button">
              All topics
            </Link>
          )
        }
      />
      {partial && <KeptGaps {...partial} />}
      <Loaded from={poll}>
        {({ gaps, topics }) => (
          <>
            {gaps.length > 0 && <KeptGaps title="This list is incomplete" gaps={gaps} />}
            {topics.map((topic, at) => (
              <TopicCard
                key={topic.topicId}
                asksForRights={at < cardsWithRightsMax}
                topic={topic}
                title={titleOf(topic, topics)}
                open={open}
              />
            ))}
            {topics.length === 0 && (
              <Card>
                <Empty title="No kept records were found" />
              </Card>
            )}
          </>
        )}
      </Loaded>
      {dialog && (
        <dialog.Form
          topic={dialog.topic}
          onClose={close}
          onPartial={(title, gaps) => setPartial({ title, gaps })}
        />
      )}
    </>
  );
}
