/** The shell with one page that uses the shared components, on made-up data. */
import { type JSX, render } from 'preact';
import { useState } from 'preact/hooks';

import { path } from '../../../console/web/data/api.ts';
import { App } from '../../../console/web/shell/app.tsx';
import { Link, type Page, type PageProps } from '../../../console/web/shell/router.tsx';
import { Chart } from '../../../console/web/ui/chart.tsx';
import { Button } from '../../../console/web/ui/controls.tsx';
import { ConfirmByName } from '../../../console/web/ui/dialog.tsx';
import { formatByteRate, formatBytes, formatCount } from '../../../console/web/ui/format.ts';
import {
  Badge,
  Card,
  Facts,
  PageHeader,
  Progress,
  Stat,
  Stats,
  Tabs,
  Time,
} from '../../../console/web/ui/layout.tsx';
import { OwnedNotice } from '../../../console/web/ui/states.tsx';
import { type Column, Table } from '../../../console/web/ui/table.tsx';
import { toast } from '../../../console/web/ui/toasts.tsx';

const wave = (phase: number): number[] =>
  Array.from({ length: 60 }, (_, at) => 1e6 * (3 + phase + Math.sin(at / 5 + phase) + Math.sin(at) / 4));
const timesMs = wave(0).map((_, at) => Date.UTC(2030, 0, 31, 11, at));
const rows = Array.from({ length: 10_000 }, (_, at) => ({
  at,
  name: at === 1 ? '<b>a/b</b>' : `orders-${at}`,
  end: 2n ** 60n + BigInt(at),
}));
const tones = ['good', 'neutral', 'warn', 'bad', 'info'] as const;
const columns: Column<(typeof rows)[number]>[] = [
  {
    id: 'name',
    title: 'Name',
    cell: ({ name }) => <Link to={path`/topics/${name}`}>{name}</Link>,
    sort: ({ name }) => name,
  },
  { id: 'state', title: 'State', cell: ({ at }) => <Badge tone={tones[at % 5]!}>{tones[at % 5]}</Badge> },
  {
    id: 'rate',
    title: 'Rate',
    optional: true,
    cell: ({ at }) => formatCount(at % 3),
  },
  {
    id: 'end',
    title: 'End offset',
    numeric: true,
    cell: ({ end }) => formatCount(end),
    sort: ({ end }) => end,
  },
];

function Gallery({ params }: PageProps): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  const actions = (
    <>
      <Button icon="trash" writes onClick={() => setAsking(true)}>
        Delete topic
      </Button>
      <Button kind="primary" icon="plus">
        Create topic
      </Button>
    </>
  );
  return (
    <>
      <PageHeader
        title={params['name'] ?? 'Components'}
        description="All shared parts on one page."
        actions={actions}
      />
      <Tabs
        label="Views"
        current="All"
        tabs={[
          { label: 'All', to: '/' },
          { label: 'Dots', to: path`/topics/${'..'}` },
        ]}
      />
      <Stats>
        <Stat label="Topics" value={formatCount(rows.length)} hint="30,000 partitions" />
        <Stat label="Written" value={formatByteRate(4.2e6)} />
        <Stat label="Size" value={formatBytes(8.1e11)} />
        <Stat label="Not in sync" value="3" tone="warn" />
      </Stats>
      <div class="columns">
        <Card title="Throughput">
          <Chart
            label="Throughput"
            timesMs={timesMs}
            format={formatByteRate}
            series={[
              { label: 'In', values: wave(0) },
              { label: 'Out', values: wave(2) },
            ]}
          />
        </Card>
        <Card title="Details">
          <Facts items={[['Created', <Time key="time" ms={timesMs[0]} />]]} />
          <Progress label="Disk" value={0.62} />
          <OwnedNotice
            owner={{ kind: 'Topic', namespace: 'shop', name: 'orders' }}
            yaml={'spec:\n  partitions: 12'}
          />
        </Card>
      </div>
      <Card flush>
        <Table
          label="Topics"
          rows={rows}
          columns={columns}
          rowKey={({ name }) => name}
          search={({ name }) => name}
          pageSize={5}
        />
      </Card>
      {isAsking && (
        <ConfirmByName
          title="Delete orders?"
          name="orders"
          label="Delete topic"
          run={async () => toast('Deleted orders')}
          onClose={() => setAsking(false)}
        >
          <p>All its records are lost.</p>
        </ConfirmByName>
      )}
    </>
  );
}

const load = async () => ({ default: Gallery });
const pages: Page[] = ['/', '/topics', '/topics/:name', '/groups', '/brokers', '/access'].map((at) => ({
  path: at,
  section: at === '/' ? 'Overview' : 'Topics',
  load,
}));
render(<App pages={pages} />, document.body);
