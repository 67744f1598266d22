/** The first tab of a topic: its partitions on a time axis. The range, the partitions and the group are in the address. */
import type { JSX } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';

import type { Timeline } from '../../../api/timeline.ts';
import type { TopicDetail } from '../../../api/topics.ts';
import { unchecked } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { type PageProps, setQuery, useLocation, useQuery } from '../../shell/router.tsx';
import { Button, SelectField } from '../../ui/controls.tsx';
import { formatCount } from '../../ui/format.ts';
import { Card, Time } from '../../ui/layout.tsx';
import { Loaded } from '../../ui/states.tsx';
import { TopicFrame } from '../topics/frame.tsx';
import { geometryOf } from './geometry.ts';
import { zoom } from './gestures.ts';
import { GroupTable, Legend } from './legend.tsx';
import { Plot } from './plot.tsx';

const bandsPerPage = 32;
const ranges = { '15 min': 900_000, '1 h': 3_600_000, '6 h': 21_600_000, '1 d': 86_400_000, All: undefined };

function Ranges({ timeline }: { timeline: Timeline | undefined }): JSX.Element {
  const { query } = useLocation();
  const current = query.has('fromMs') ? '' : (query.get('spanMs') ?? undefined);
  return (
    <div class="timeline-ranges" role="group" aria-label="Range">
      <Button
        kind="quiet"
        icon="zoomOut"
        label="Zoom out"
        disabled={!timeline}
        onClick={() => zoom(timeline!, 3)}
      />
      {Object.entries(ranges).map(([label, spanMs]) => (
        <Button
          key={label}
          kind="quiet"
          pressed={current === spanMs?.toString()}
          onClick={() => setQuery({ spanMs, fromMs: undefined, toMs: undefined }, { push: true })}
        >
          {label}
        </Button>
      ))}
    </div>
  );
}

/** The choice of partitions and of a group. It is shown only for a topic with more of them than one picture holds. */
function Choices({ topic, timeline }: { topic: TopicDetail; timeline: Timeline | undefined }): JSX.Element {
  const [first, setFirst] = useQuery('firstPartition', '0');
  const [group, setGroup] = useQuery('group');
  const pages = Array.from({ length: Math.ceil(topic.partitionCount / bandsPerPage) }, (_, page) => {
    const from = page * bandsPerPage;
    const to = Math.min(topic.partitionCount, from + bandsPerPage) - 1;
    return { value: String(from), label: `Partitions ${from}–${to} of ${formatCount(topic.partitionCount)}` };
  });
  const groups = topic.groups
    .map(({ groupId }) => groupId)
    .sort()
    .map((id) => ({ value: id, label: id }));
  return (
    <>
      {(pages.length > 1 || first !== '0') && (
        <SelectField label="Partitions" hideLabel value={first} options={pages} onChange={setFirst} />
      )}
      {(group !== '' || groups.length > Math.max(1, timeline?.groups.length ?? Infinity)) && (
        <SelectField
          label="Group"
          hideLabel
          value={group}
          options={[{ value: '', label: 'Groups that lag most' }, ...groups]}
          onChange={setGroup}
        />
      )}
    </>
  );
}

function Drawing({ timeline, topic }: { timeline: Timeline; topic: TopicDetail }): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry!.contentRect.width)));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  const at = useMemo(() => (width > 100 ? geometryOf(timeline, width) : undefined), [timeline, width]);
  return (
    <div ref={element} class="timeline">
      {at && timeline.partitions.length > 0 && (
        <>
          <Plot at={at} topic={topic} />
          <Legend at={at} topic={topic} />
        </>
      )}
      {timeline.partitions.length === 0 && (
        <p class="muted">The topic does not have these partitions. Choose others.</p>
      )}
    </div>
  );
}

function TimelineCards({ topic }: { topic: TopicDetail }): JSX.Element {
  const { query } = useLocation();
  const poll = usePoll('GET /topics/:topic/timeline', {
    params: { topic: topic.name },
    query: {
      fromMs: unchecked(query.get('fromMs')),
      toMs: unchecked(query.get('toMs')),
      spanMs: unchecked(query.get('spanMs')),
      firstPartition: unchecked(query.get('firstPartition')),
      group: unchecked(query.get('group')),
      partitionLimit: bandsPerPage,
    },
    everyMs: 10_000,
  });
  // The last picture stays while another range loads, and with it the focus.
  const last = useRef<Timeline | undefined>(undefined);
  last.current = poll.data ?? (poll.error ? undefined : last.current);
  const timeline = last.current;
  return (
    <>
      <Card flush>
        <div class="card-head row spread">
          <div class="row timeline-choices">
            <span class="muted">
              {timeline && (
                <>
                  <Time ms={timeline.fromMs} /> to{' '}
                  {timeline.toMs === timeline.nowMs ? 'now' : <Time ms={timeline.toMs} />}
                </>
              )}
            </span>
            <Choices topic={topic} timeline={timeline} />
          </div>
          <Ranges timeline={timeline} />
        </div>
        <div class="card-body stack" aria-busy={poll.data !== timeline}>
          <Loaded from={{ ...poll, data: timeline }}>
            {(data) => <Drawing timeline={data} topic={topic} />}
          </Loaded>
        </div>
      </Card>
      {timeline !== undefined && timeline.groups.length > 0 && (
        <Card flush>
          <GroupTable timeline={timeline} />
        </Card>
      )}
    </>
  );
}

export default function TimelineTab({ params }: PageProps): JSX.Element {
  return (
    <TopicFrame name={params['topic']!} tab="Timeline">
      {(topic) => <TimelineCards topic={topic} />}
    </TopicFrame>
  );
}
