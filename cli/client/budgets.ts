/** `caudal client budgets`. The fullest budget is first. `-o wide` adds the unused budgets, and further clients. */
import { describeBudgets } from '../../client/admin/clients.ts';
import type { Cluster } from '../../client/cluster.ts';
import { type BudgetUse, percentUsed } from '../../common/admin-api/budget-use.ts';
import { printable } from '../../common/base/printable.ts';
import { sizeText } from '../../common/base/text/size-text.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { countText } from '../terminal/progress.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { type Cell, table } from '../terminal/table.ts';
import { idText, userText } from './words.ts';

const budgetHeadings = ['BROKER', 'BUDGET', 'USED', 'LIMIT', 'SLOWED', 'REFUSED', 'CLOSED'];
const clientHeadings = ['LARGEST-CLIENT', 'USER', 'ADDRESS', 'HOLDS'];

function rowsOf(budget: BudgetUse, clientsMax: number): Cell[][] {
  const { brokerId, name, limit, slowed, refused, closed, largest } = budget;
  const amountText = budget.unit === 'bytes' ? sizeText : countText;
  const cells = [brokerId, name, `${percentUsed(budget)}%`, amountText(limit), slowed, refused, closed];
  if (largest.length === 0) return [[...cells, ...clientHeadings.map(() => '-')]];
  return largest
    .slice(0, clientsMax)
    .map(({ clientId, user, address, amount }) => [
      ...cells,
      idText(clientId),
      userText(user),
      printable(address),
      amountText(amount),
    ]);
}

export const budgetsText = (budgets: readonly BudgetUse[], clientsMax: number): string =>
  table(
    [...budgetHeadings, ...clientHeadings],
    budgets.flatMap((budget) => rowsOf(budget, clientsMax)),
  );

export async function budgetsCommand(cluster: Cluster, output: OutputForm): Promise<void> {
  const listing = await describeBudgets(cluster);
  const { budgets, unanswered } = listing;
  const gaps = unanswered.map(({ brokerId, message }) => `broker ${brokerId} is missing: ${message}`);
  if (budgets.length === 0) throw new CommandError(gaps.map(printable).join('\n'));
  for (const gap of gaps) printMessage(gap);
  const inUse = budgets.filter(({ used, slowed, refused, closed }) => used + slowed + refused + closed > 0);
  const text = await render(output, {
    value: listing,
    names: () => [...new Set(inUse.map(({ name }) => name))],
    text: () => budgetsText(inUse, 1),
    wide: () => budgetsText(budgets, Infinity),
  });
  process.stdout.write(text);
}
