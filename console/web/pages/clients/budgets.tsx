/** The budgets of the brokers, with the clients that hold most of each. */
import type { JSX } from 'preact';

import { type BudgetUse, isNearlyFull, percentUsed } from '../../../../common/admin-api/budget-use.ts';
import { formatBytes, formatCount } from '../../ui/format.ts';
import { Notice } from '../../ui/states.tsx';
import { type Column, Table } from '../../ui/table.tsx';
import { clientNameOf, ClientText } from './parts.tsx';

const shownClientsMax = 3;

const amountText = ({ unit }: BudgetUse, amount: number): string =>
  unit === 'bytes' ? formatBytes(amount) : formatCount(amount);

const Holders = ({ budget }: { budget: BudgetUse }): JSX.Element => (
  <div class="client-lines">
    {budget.largest.length === 0 && <span class="muted">–</span>}
    {budget.largest.slice(0, shownClientsMax).map(({ clientId, user, address, amount }) => (
      <div class="client-marks" key={JSON.stringify([clientId, user, address])}>
        <ClientText text={clientNameOf(clientId)} />
        <span class="muted">
          <ClientText text={`${user} at ${address}`} />
        </span>
        <span>{amountText(budget, amount)}</span>
      </div>
    ))}
  </div>
);

const columns: readonly Column<BudgetUse>[] = [
  { id: 'budget', title: 'Budget', sort: ({ name }) => name, cell: ({ name }) => name },
  { id: 'broker', title: 'Broker', sort: ({ brokerId }) => brokerId, cell: ({ brokerId }) => brokerId },
  {
    id: 'used',
    title: 'Used',
    numeric: true,
    sort: ({ used, limit }) => used / limit,
    cell: (budget) => `${percentUsed(budget)} % of ${amountText(budget, budget.limit)}`,
  },
  { id: 'largest', title: 'Largest clients', cell: (budget) => <Holders budget={budget} /> },
  {
    id: 'actions',
    title: 'Times held back',
    numeric: true,
    optional: true,
    cell: ({ slowed, refused, closed }) => formatCount(slowed + refused + closed),
  },
];

export const BudgetList = ({ budgets }: { budgets: readonly BudgetUse[] }): JSX.Element => (
  <Table
    label="Budgets"
    id="budgets"
    rows={budgets}
    columns={columns}
    rowKey={({ brokerId, name }) => `${brokerId} ${name}`}
    defaultSort="-used"
  />
);

export function BudgetNotice({ budgets }: { budgets: readonly BudgetUse[] }): JSX.Element | null {
  const fullest = budgets.find(isNearlyFull);
  if (fullest === undefined) return null;
  const { brokerId, name } = fullest;
  return (
    <Notice tone="warn" title={`Broker ${brokerId} uses ${percentUsed(fullest)} % of its budget "${name}"`}>
      The broker slows and then refuses the client that holds most. The view Budgets names that client.
    </Notice>
  );
}
