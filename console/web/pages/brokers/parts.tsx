/** The parts that the list of brokers and the page of one broker share. */
import type { JSX } from 'preact';

import type { BrokerSummary, OutOfSyncReplica } from '../../../api/brokers.ts';
import { path } from '../../data/api.ts';
import { Link } from '../../shell/router.tsx';
import { formatByteRate, formatCount, sameByteUnit } from '../../ui/format.ts';
import { Badge, Card } from '../../ui/layout.tsx';
import { Notice } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { unitColumn } from '../topics/columns.ts';
import { brokerProblemText } from '../../../../common/admin-api/broker-problem.ts';

export const BrokerLink = ({ id }: { id: number }): JSX.Element => (
  <Link to={path`/brokers/${id}`}>{`Broker ${id}`}</Link>
);

export const addressOf = ({ host, port }: BrokerSummary): string | undefined =>
  host === undefined ? undefined : `${host.includes(':') ? `[${host}]` : host}:${port}`;

const isDemoted = ({ problems = [] }: BrokerSummary): boolean => problems.some((one) => one.isDemoted);

export function BrokerState({ broker }: { broker: BrokerSummary }): JSX.Element {
  const { state, isDraining, problems = [] } = broker;
  if (state !== 'active') return <Badge tone="bad">{state === 'fenced' ? 'Down' : 'No answer'}</Badge>;
  if (problems.length > 0) return <Badge tone="warn">{isDemoted(broker) ? 'Demoted' : 'Sick'}</Badge>;
  return isDraining ? <Badge tone="warn">Draining</Badge> : <Badge tone="good">Active</Badge>;
}

export const ProblemNotices = ({ brokers }: { brokers: readonly BrokerSummary[] }): JSX.Element => (
  <>
    {brokers
      .flatMap(({ problems = [] }) => problems)
      .map((problem) => (
        <Notice key={problem.message} tone="warn">
          {brokerProblemText(problem)}
        </Notice>
      ))}
  </>
);

const causes: Readonly<Record<OutOfSyncReplica['cause'], string>> = {
  'broker-down': 'Its broker is down.',
  'broker-silent': 'Its broker does not answer.',
  'disk-offline': 'Its disk is offline.',
  'no-leader': 'The partition has no leader to copy from.',
  moving: 'It is being moved here.',
  behind: 'It has not caught up with the leader.',
};

const reasonOf = ({ cause, isBrokerDemoted, throttleBytesPerSecond: rate }: OutOfSyncReplica): string =>
  (isBrokerDemoted ? 'Its broker is demoted.' : causes[cause]) +
  (rate === undefined ? '' : ` Copying is throttled to ${formatByteRate(Number(rate))}.`);

const columns: readonly Column<OutOfSyncReplica>[] = [
  {
    id: 'topic',
    title: 'Topic',
    sort: ({ topic }) => topic,
    cell: ({ topic }) => <Link to={path`/topics/${topic}/partitions`}>{topic}</Link>,
  },
  { id: 'partition', title: 'Partition', numeric: true, cell: ({ partition }) => partition },
  {
    id: 'broker',
    title: 'Broker',
    optional: true,
    sort: ({ brokerId }) => brokerId,
    cell: ({ brokerId }) => <BrokerLink id={brokerId} />,
  },
  { id: 'why', title: 'Why', sort: ({ cause }) => cause, cell: reasonOf },
  { ...unitColumn('Behind', (replica) => replica.behindBytes, sameByteUnit), optional: true },
];

export const OutOfSyncCard = ({
  replicas,
  total,
}: {
  replicas: readonly OutOfSyncReplica[];
  total: number;
}): JSX.Element | null =>
  total === 0 ? null : (
    <Card
      flush
      title="Replicas that are not in sync"
      actions={
        total > replicas.length && (
          <span class="muted">
            The first {formatCount(replicas.length)} of {formatCount(total)}
          </span>
        )
      }
    >
      <Table
        label="Replicas"
        id="replicas"
        rows={replicas}
        columns={columns}
        rowKey={({ topic, partition, brokerId }) => `${brokerId} ${partition} ${topic}`}
        pageSize={10}
      />
    </Card>
  );
