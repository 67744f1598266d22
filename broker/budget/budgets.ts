// The budgets of one process, and the pool that they share.

import { Budget } from './budget.ts';
import { type BudgetKind, type BudgetTable, budgetTable, bufferKinds, stateKinds } from './budget-table.ts';

export interface Budgets extends Readonly<Record<BudgetKind, Budget>> {
  readonly table: BudgetTable;
}

export const budgetKinds: readonly BudgetKind[] = [...stateKinds, ...bufferKinds, 'descriptors'];

export function createBudgets(table: BudgetTable = budgetTable()): Budgets {
  const members = budgetKinds.map((kind) => ({ kind, ...table.shares[kind], budget: new Budget() }));
  const membersOf = (kinds: readonly BudgetKind[]): typeof members =>
    members.filter(({ kind }) => kinds.includes(kind));
  const state = membersOf(stateKinds);
  const memory = membersOf([...stateKinds, ...bufferKinds]);
  for (const member of members) {
    const isState = state.includes(member);
    const others = (isState ? state : memory).filter((other) => other !== member);
    member.budget = new Budget(() => {
      let left = isState ? table.stateBytes : table.poolBytes;
      for (const { floor, budget } of others) left -= Math.max(floor, budget.used);
      return Math.max(member.floor, Math.min(member.max, left));
    });
  }
  const budgets = Object.fromEntries(members.map(({ kind, budget }) => [kind, budget]));
  return { ...(budgets as Record<BudgetKind, Budget>), table };
}
