// The budgets of one process, and the pool that they share.

import { Budget } from './budget.ts';
import {
  type BudgetKind,
  type BudgetTable,
  budgetTable,
  bufferKinds,
  stateKinds,
  workKinds,
} from './budget-table.ts';

export interface Budgets extends Readonly<Record<BudgetKind, Budget>> {
  readonly table: BudgetTable;
}

/** These budgets hold clients back. The others only make work slower. */
export const clientBudgetKinds: readonly BudgetKind[] = [...stateKinds, ...bufferKinds, 'descriptors'];
export const budgetKinds: readonly BudgetKind[] = [...clientBudgetKinds, ...workKinds];

export function createBudgets(table: BudgetTable = budgetTable()): Budgets {
  const { shares, stateBytes, poolBytes } = table;
  const floorsOf = (kinds: readonly BudgetKind[]): number =>
    kinds.reduce((sum, kind) => sum + shares[kind].floor, 0);
  const workFloors = floorsOf(workKinds);
  const budgets = { descriptors: new Budget(() => shares.descriptors.max) } as Record<BudgetKind, Budget>;
  const members: { readonly budget: Budget; readonly floor: number; readonly countedMax: number }[] = [];
  // A budget gives way to those of its own rank, and of the ranks before it.
  const addRank = (kinds: readonly BudgetKind[], bytes: number): void => {
    const count = members.length + kinds.length;
    for (const kind of kinds) {
      const { floor, max } = shares[kind];
      const budget: Budget = new Budget(() => {
        let left = bytes;
        for (let at = 0; at < count; at++) {
          const other = members[at]!;
          if (other.budget !== budget)
            left -= Math.max(other.floor, Math.min(other.countedMax, other.budget.used));
        }
        return Math.max(floor, Math.min(max, left));
      });
      budgets[kind] = budget;
      // An administrator may create topics beyond their budget. That must not lock all clients out.
      members.push({ budget, floor, countedMax: kind === 'topics' ? max : Infinity });
    }
  };
  addRank(stateKinds, stateBytes);
  // A burst of requests can wait, so it must close no connection.
  const trafficKinds = bufferKinds.filter((kind) => kind !== 'connections');
  addRank(['connections'], poolBytes - workFloors - floorsOf(trafficKinds));
  addRank(trafficKinds, poolBytes - workFloors);
  addRank(workKinds, poolBytes);
  return { ...budgets, table };
}
