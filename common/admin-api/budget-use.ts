/** The use of the budgets of memory and file descriptors. Clients choose their ids: treat these as untrusted text. */

/** In each name, a `*` stands for any text. */
export interface BudgetClient {
  readonly clientId: string;
  readonly user: string;
  readonly address: string;
  readonly amount: number;
}

export interface BudgetUse {
  readonly brokerId: number;
  readonly name: string;
  readonly unit: 'bytes' | 'descriptors';
  readonly used: number;
  readonly limit: number;
  /** How often the broker has acted against a client since its start. */
  readonly slowed: number;
  readonly refused: number;
  readonly closed: number;
  /** The largest is first. State that the broker has loaded or replicated has no holder. */
  readonly largest: readonly BudgetClient[];
}

export const percentUsed = ({ used, limit }: BudgetUse): number => Math.round((100 * used) / limit);

/** The alert CaudalBudgetNearlyFull has the same threshold. */
export const isNearlyFull = (budget: BudgetUse): boolean => percentUsed(budget) > 60;
