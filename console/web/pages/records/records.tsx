/** The tab Records of a topic. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { usePoll } from '../../data/hooks.ts';
import { type PageProps, setQuery, useLocation } from '../../shell/router.tsx';
import { Button } from '../../ui/controls.tsx';
import { TopicFrame } from '../topics/frame.tsx';
import { mayBeDeleted, takesRecords } from '../topics/mirrored.tsx';
import { ColumnsDialog } from './columns.tsx';
import { RecordDetail } from './detail.tsx';
import { Downloads } from './download.tsx';
import { PagesView } from './pages-view.tsx';
import { ScanView } from './scan-view.tsx';
import { Toolbar } from './toolbar.tsx';
import { viewOf } from './view.ts';
import { DeleteRecordsDialog } from './writing/delete-records.tsx';
import { ProduceDialog } from './writing/produce.tsx';

interface RecordsTabProps {
  readonly topic: string;
  readonly partitions: number;
  readonly mayProduce: boolean;
  readonly mayDelete: boolean;
}

function Records({ topic, partitions, mayProduce, mayDelete }: RecordsTabProps): JSX.Element {
  const { query } = useLocation();
  const view = viewOf(query);
  const place = query.get('record');
  const [round, setRound] = useState(0);
  const refresh = (): void => setRound(round + 1);
  const isLive = view.start === 'live';
  const onWritten = (): void => (isLive ? undefined : refresh());
  const hasSubject =
    usePoll('GET /subjects', { everyMs: 0 }).data?.subjects.includes(`${topic}-value`) ?? false;
  const List = view.hasFilter || isLive ? ScanView : PagesView;
  return (
    <>
      <Toolbar view={view} partitions={partitions} onRefresh={refresh}>
        <Button icon="refresh" label="Read again" onClick={refresh} />
        <Button icon="download" label="Download records" onClick={() => setQuery({ download: true })} />
        {mayDelete && (
          <Button icon="cut" writes needs="Delete" onClick={() => setQuery({ 'delete-records': true })}>
            Delete records
          </Button>
        )}
        {mayProduce && (
          <Button kind="primary" icon="plus" writes needs="Write" onClick={() => setQuery({ produce: true })}>
            Produce
          </Button>
        )}
      </Toolbar>
      <Downloads topic={topic} view={view} isOpen={query.has('download')} />
      <div class="rec-split">
        <div class="stack">
          <List key={JSON.stringify([round, view])} topic={topic} view={view} hasSubject={hasSubject} />
        </div>
        {place !== null && <RecordDetail key={place} {...{ topic, partitions, place, onWritten }} />}
      </div>
      {query.has('choose-columns') && <ColumnsDialog topic={topic} view={view} />}
      {query.has('produce') && mayProduce && (
        <ProduceDialog topic={topic} partitions={partitions} onDone={onWritten} />
      )}
      {query.has('delete-records') && mayDelete && (
        <DeleteRecordsDialog view={view} topic={topic} partitions={partitions} onDone={onWritten} />
      )}
    </>
  );
}

export default function RecordsPage({ params }: PageProps): JSX.Element {
  const name = params['topic']!;
  return (
    <TopicFrame name={name} tab="Records">
      {(topic) => (
        <Records
          topic={name}
          partitions={topic.partitions.length}
          mayProduce={takesRecords(topic)}
          mayDelete={!topic.isInternal && mayBeDeleted(topic)}
        />
      )}
    </TopicFrame>
  );
}
