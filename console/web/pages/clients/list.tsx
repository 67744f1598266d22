/** All clients that the brokers have seen lately. */
import type { JSX } from 'preact';

import type { ClientSummaries, ClientSummary } from '../../../api/clients.ts';
import { usePoll } from '../../data/hooks.ts';
import { useQuery } from '../../shell/router.tsx';
import { Button } from '../../ui/controls.tsx';
import { formatCount, sameByteRateUnit } from '../../ui/format.ts';
import { Badge, Card, PageHeader, Time } from '../../ui/layout.tsx';
import { Empty, Loaded } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { unitColumn } from '../topics/columns.ts';
import { BudgetList, BudgetNotice } from './budgets.tsx';
import {
  clientKeyOf,
  Covered,
  ErrorCode,
  FirstOf,
  nameColumns,
  searchTextOf,
  topicClientsAddressOf,
} from './parts.tsx';

/** An error or a throttle marks a client for this long. */
const recentMs = 10 * 60_000;

const isRecent = (ms: number | null | undefined): boolean => ms != null && Date.now() - ms < recentMs;
const isFailing = ({ lastFailure }: ClientSummary): boolean => isRecent(lastFailure?.lastMs);
const isThrottled = ({ lastThrottledMs }: ClientSummary): boolean => isRecent(lastThrottledMs);

const views: readonly { value: string; label: string; has: (client: ClientSummary) => boolean }[] = [
  { value: '', label: 'All', has: () => true },
  { value: 'connected', label: 'Connected', has: ({ connections }) => connections > 0 },
  { value: 'outdated', label: 'Outdated', has: ({ isOutdated }) => isOutdated },
  { value: 'failing', label: 'Failing', has: isFailing },
  { value: 'throttled', label: 'Throttled', has: isThrottled },
];

const State = ({ client }: { client: ClientSummary }): JSX.Element => (
  <div class="client-lines">
    <div class="client-marks">
      {client.connections > 0 && <Badge tone="good">Connected</Badge>}
      {client.isOutdated && <Badge tone="warn">Outdated</Badge>}
      {isFailing(client) && <Badge tone="bad">Failing</Badge>}
      {isThrottled(client) && <Badge tone="warn">Throttled</Badge>}
    </div>
    {client.connections === 0 && (
      <span class="muted">
        Left <Time ms={client.lastSeenMs} relative />
      </span>
    )}
  </div>
);

/** Clients with a problem come first, and then the connected ones. */
const urgencyOf = (client: ClientSummary): number =>
  4 * Number(isFailing(client)) +
  2 * Number(client.isOutdated || isThrottled(client)) +
  Number(client.connections > 0);

const columns: readonly Column<ClientSummary>[] = [
  ...nameColumns,
  {
    id: 'state',
    title: 'State',
    sort: (client) => -urgencyOf(client),
    cell: (client) => <State client={client} />,
  },
  {
    id: 'writes',
    title: 'Writes',
    optional: true,
    cell: ({ writtenTopics }) => <FirstOf names={writtenTopics} linkOf={topicClientsAddressOf} />,
  },
  {
    id: 'reads',
    title: 'Reads',
    optional: true,
    cell: ({ readTopics }) => <FirstOf names={readTopics} linkOf={topicClientsAddressOf} />,
  },
];

const rateOf = ({ requests, bytesPerSecond }: ClientSummary['read']): number | undefined =>
  requests === 0 ? undefined : bytesPerSecond;

const figureColumns: readonly Column<ClientSummary>[] = [
  {
    ...unitColumn('Write rate', ({ written }: ClientSummary) => rateOf(written), sameByteRateUnit),
    optional: true,
  },
  { ...unitColumn('Read rate', ({ read }: ClientSummary) => rateOf(read), sameByteRateUnit), optional: true },
  {
    id: 'errors',
    title: 'Errors',
    numeric: true,
    optional: true,
    sort: ({ errorCount }) => errorCount,
    cell: ({ errorCount }) => formatCount(errorCount),
  },
];

/** A view of a problem shows its cause in place of the figures. */
const causeColumns: ReadonlyMap<string, Column<ClientSummary>> = new Map<string, Column<ClientSummary>>([
  ['outdated', { id: 'why', title: 'Why it is outdated', cell: ({ outdatedReason }) => outdatedReason }],
  [
    'failing',
    {
      id: 'why',
      title: 'Last error',
      cell: ({ lastFailure }) => lastFailure && <ErrorCode name={lastFailure.error} />,
    },
  ],
]);

function ClientTable({ clients, budgets }: Pick<ClientSummaries, 'clients' | 'budgets'>): JSX.Element {
  const [chosen, choose] = useQuery('show');
  const view = views.find(({ value }) => value === chosen) ?? views[0]!;
  const cause = causeColumns.get(view.value);
  const showsBudgets = chosen === 'budgets' && budgets.length > 0;
  const toolbar = (
    <div class="client-marks" role="group" aria-label="Show">
      {views.map(({ value, label, has }) => (
        <Button
          key={value}
          kind="quiet"
          pressed={!showsBudgets && value === view.value}
          onClick={() => choose(value)}
        >
          {label} {formatCount(clients.filter(has).length)}
        </Button>
      ))}
      {budgets.length > 0 && (
        <Button kind="quiet" pressed={showsBudgets} onClick={() => choose('budgets')}>
          Budgets
        </Button>
      )}
    </div>
  );
  const title = view.value === '' ? 'No client has connected' : `No client is ${view.label.toLowerCase()}`;
  return (
    <>
      <BudgetNotice budgets={budgets} />
      {toolbar}
      <Card flush>
        {showsBudgets ? (
          <BudgetList budgets={budgets} />
        ) : (
          <Table
            label="Clients"
            rows={clients.filter(view.has)}
            columns={[...columns, ...(cause ? [cause] : figureColumns)]}
            rowKey={clientKeyOf}
            search={(one) => [searchTextOf(one), ...one.writtenTopics, ...one.readTopics].join(' ')}
            defaultSort="state"
            empty={<Empty icon="client" title={title} />}
          />
        )}
      </Card>
    </>
  );
}

export default function Clients(): JSX.Element {
  return (
    <>
      <PageHeader
        title="Clients"
        description="The programs that use this cluster, or have used it in the last day."
      />
      <Loaded from={usePoll('GET /clients')}>
        {(list) => (
          <Covered coverage={list}>
            <ClientTable clients={list.clients} budgets={list.budgets} />
          </Covered>
        )}
      </Loaded>
    </>
  );
}
