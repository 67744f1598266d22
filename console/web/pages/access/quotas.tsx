/** The quotas of users, client ids and addresses. */
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';

import { quotaKeys } from '../../../api/access-terms.ts';
import type { ClientQuota, QuotaEntityPart, QuotaLimits } from '../../../api/quotas.ts';
import { request } from '../../data/api.ts';
import { usePoll } from '../../data/hooks.ts';
import { Button, SelectField, TextField } from '../../ui/controls.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { formatByteRate } from '../../ui/format.ts';
import { Card } from '../../ui/layout.tsx';
import { Empty, Loaded } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { AccessHeader } from './frame.tsx';

type QuotaKey = keyof QuotaLimits;

const limits: Readonly<Record<QuotaKey, { title: string; unit: string; format: (value: number) => string }>> =
  {
    producer_byte_rate: { title: 'Produce', unit: 'bytes/s', format: formatByteRate },
    consumer_byte_rate: { title: 'Consume', unit: 'bytes/s', format: formatByteRate },
    request_percentage: { title: 'Request time', unit: '%', format: (value) => `${value} %` },
    controller_mutation_rate: {
      title: 'Partition changes',
      unit: 'per second',
      format: (value) => `${value}/s`,
    },
    connection_creation_rate: {
      title: 'New connections',
      unit: 'per second',
      format: (value) => `${value}/s`,
    },
  };

const typeNames = { user: 'User', 'client-id': 'Client id', ip: 'IP address' };
const kinds = [
  { value: 'user', label: 'A user' },
  { value: 'client-id', label: 'A client id' },
  { value: 'user client-id', label: 'A client id of a user' },
  { value: 'ip', label: 'An IP address' },
];

const entityText = ({ entity }: Pick<ClientQuota, 'entity'>): string =>
  entity
    .map(({ type, name }) =>
      name === undefined
        ? `Each ${type === 'ip' ? typeNames.ip : typeNames[type].toLowerCase()} (default)`
        : `${typeNames[type]} ${name}`,
    )
    .join(', ');

function QuotaDialog(props: {
  quota: ClientQuota | undefined;
  all: readonly ClientQuota[];
  onClose: () => void;
}): JSX.Element {
  const { quota, all, onClose } = props;
  const [kind, setKind] = useState('user');
  const [names, setNames] = useState<Record<string, string>>({});
  const [typed, setTyped] = useState<Partial<Record<QuotaKey, string>>>({});
  const types = kind.split(' ') as QuotaEntityPart['type'][];
  const entity =
    quota?.entity ?? types.map((type) => ({ type, ...(names[type] ? { name: names[type] } : {}) }));
  // A new quota may name an entity that has limits already. They must not get lost.
  const existing = all.find((one) => JSON.stringify(one.entity) === JSON.stringify(entity));
  const textOf = (key: QuotaKey): string => (typed[key] ?? String(existing?.limits[key] ?? '')).trim();
  const keys = quotaKeys.filter((key) => (key === 'connection_creation_rate') === (entity[0]!.type === 'ip'));
  const given = keys.filter((key) => textOf(key) !== '');
  const isBad = (key: QuotaKey): boolean => given.includes(key) && !(Number(textOf(key)) > 0);
  const body: ClientQuota = {
    entity,
    limits: Object.fromEntries(given.map((key) => [key, Number(textOf(key))])),
  };
  const run = (): Promise<void> => request('PUT /access/quotas', { body });
  const disabled = given.some(isBad) || (given.length === 0 && existing === undefined);
  return (
    <Dialog
      title={quota ? entityText(quota) : 'Add a quota'}
      onClose={onClose}
      submit={{ label: 'Save', run, disabled }}
    >
      {quota === undefined && (
        <div class="fields">
          <SelectField label="Applies to" value={kind} options={kinds} onChange={setKind} />
          {types.map((type) => (
            <TextField
              key={type}
              label={typeNames[type]}
              placeholder="default for each"
              value={names[type] ?? ''}
              onChange={(name) => setNames({ ...names, [type]: name })}
            />
          ))}
        </div>
      )}
      <div class="fields">
        {keys.map((key) => (
          <TextField
            key={key}
            label={`${limits[key].title} (${limits[key].unit})`}
            placeholder="not set"
            value={textOf(key)}
            error={isBad(key) ? 'Give a number above 0.' : undefined}
            hint={given.includes(key) && key.endsWith('byte_rate') && formatByteRate(Number(textOf(key)))}
            onChange={(text) => setTyped({ ...typed, [key]: text })}
          />
        ))}
      </div>
      <p class="muted">Each limit holds per broker. Empty all fields to remove the quota.</p>
    </Dialog>
  );
}

const columnsOf = (edit: (quota: ClientQuota) => void): Column<ClientQuota>[] => [
  { id: 'entity', title: 'Applies to', sort: entityText, cell: entityText },
  ...quotaKeys.map(
    (key): Column<ClientQuota> => ({
      id: key,
      title: limits[key].title,
      numeric: true,
      sort: (quota) => quota.limits[key],
      cell: (quota) => (quota.limits[key] === undefined ? '–' : limits[key].format(quota.limits[key])),
    }),
  ),
  {
    id: 'edit',
    title: 'Edit',
    numeric: true,
    cell: (quota) => (
      <Button
        kind="quiet"
        icon="edit"
        label={`Edit ${entityText(quota)}`}
        writes
        onClick={() => edit(quota)}
      />
    ),
  },
];

export default function Quotas(): JSX.Element {
  const poll = usePoll('GET /access/quotas', { everyMs: 15_000 });
  const [dialog, setDialog] = useState<{ quota?: ClientQuota }>();
  const onClose = (): void => {
    setDialog(undefined);
    poll.refresh();
  };
  const add = (
    <Button kind="primary" icon="plus" writes onClick={() => setDialog({})}>
      Add quota
    </Button>
  );
  const empty = (
    <Empty title="No quotas">Add one, so that a single client cannot slow down the others.</Empty>
  );
  return (
    <>
      <AccessHeader tab="Quotas" actions={poll.data && add} />
      <Loaded from={poll}>
        {({ quotas }) => (
          <Card flush>
            <Table
              label="Quotas"
              rows={quotas}
              columns={columnsOf((quota) => setDialog({ quota }))}
              rowKey={({ entity }) => JSON.stringify(entity)}
              search={entityText}
              defaultSort="entity"
              empty={empty}
            />
          </Card>
        )}
      </Loaded>
      {dialog && <QuotaDialog quota={dialog.quota} all={poll.data?.quotas ?? []} onClose={onClose} />}
    </>
  );
}
