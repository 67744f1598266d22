// The budgets of one process, and the pool that they share. A new table changes all limits of memory at once.

import { Budget } from './budget.ts';
import {
  type BudgetKind,
  type BudgetTable,
  budgetTable,
  bufferKinds,
  stateKinds,
  workKinds,
} from './budget-table.ts';
import { OpenFiles } from './open-files.ts';

export interface Budgets extends Readonly<Record<BudgetKind, Budget>> {
  /** The memory limit can change. So read it for each use, or call `follow`. */
  readonly table: BudgetTable;
  readonly openFiles: OpenFiles;
  /** Calls `onTable` at once, and with each new table. */
  follow(onTable: (table: BudgetTable) => void): void;
  resize(table: BudgetTable): void;
}

/** These budgets hold clients back. The others only make work slower. */
export const clientBudgetKinds: readonly BudgetKind[] = [...stateKinds, ...bufferKinds, 'descriptors'];
export const budgetKinds: readonly BudgetKind[] = [...clientBudgetKinds, ...workKinds];

export function createBudgets(first: BudgetTable = budgetTable()): Budgets {
  const limits = {} as Record<BudgetKind, () => number>;
  const openFiles = new OpenFiles(first);
  const budgets = {
    ...Object.fromEntries(budgetKinds.map((kind) => [kind, new Budget(() => limits[kind]())])),
    descriptors: openFiles.ofClients,
  } as Record<BudgetKind, Budget>;
  const followers: ((table: BudgetTable) => void)[] = [];
  const all = {
    ...budgets,
    openFiles,
    table: first,
    follow(onTable: (table: BudgetTable) => void): void {
      followers.push(onTable);
      onTable(all.table);
    },
    resize(table: BudgetTable): void {
      all.table = table;
      for (const onTable of followers) onTable(table);
    },
  };
  all.follow((table) => void Object.assign(limits, limitsOf(table, all)));
  return all;
}

/** Another budget takes its use from the pool, within these bounds. */
interface PoolClaim {
  readonly budget: Budget;
  readonly min: number;
  readonly max: number;
}

function leftOf(bytes: number, claims: readonly PoolClaim[]): number {
  let left = bytes;
  for (let at = 0; at < claims.length; at++) {
    const { budget, min, max } = claims[at]!;
    left -= Math.max(min, Math.min(max, budget.used));
  }
  return left;
}

function limitsOf(
  { shares, stateBytes, poolBytes }: BudgetTable,
  budgets: Budgets,
): Partial<Record<BudgetKind, () => number>> {
  const limits: Partial<Record<BudgetKind, () => number>> = {};
  // An administrator may create topics beyond their budget. That must not lock all clients out.
  const claimOf = (kind: BudgetKind): PoolClaim => ({
    budget: budgets[kind],
    min: shares[kind].floor,
    max: kind === 'topics' ? shares[kind].max : Infinity,
  });
  const floorOf = (kind: BudgetKind): PoolClaim => ({ ...claimOf(kind), max: shares[kind].floor });
  const setLimit = (kind: BudgetKind, bytes: number, all: readonly PoolClaim[]): void => {
    const { floor, max } = shares[kind];
    const others = all.filter(({ budget }) => budget !== budgets[kind]);
    limits[kind] = () => Math.max(floor, Math.min(max, leftOf(bytes, others)));
  };
  // A budget gives way to those of its own rank, and of the ranks before it.
  const state = stateKinds.map(claimOf);
  const buffers = [...state, ...bufferKinds.map(claimOf)];
  for (const kind of stateKinds) setLimit(kind, stateBytes, state);
  const trafficKinds = bufferKinds.filter((kind) => kind !== 'connections');
  for (const kind of trafficKinds) setLimit(kind, poolBytes, [...buffers, ...workKinds.map(floorOf)]);
  for (const kind of workKinds) setLimit(kind, poolBytes, [...buffers, ...workKinds.map(claimOf)]);

  // Connections borrow the unused floors of state and work. A burst of requests can wait, so it must close no connection.
  const lenders = [...state, ...workKinds.map(floorOf)].map((claim) => ({ ...claim, min: 0 }));
  const sharedBytes = trafficKinds.reduce((left, kind) => left - shares[kind].floor, poolBytes);
  setLimit('connections', sharedBytes, lenders);
  return limits;
}
