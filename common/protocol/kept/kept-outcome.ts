// The outcome of the transaction of a kept batch. ReadKeptRecords sends its index in this list.

/** A batch without a transaction is `committed`. `undecided`: the records were removed before their marker was written. */
export const keptOutcomes = ['committed', 'aborted', 'undecided'] as const;

export type KeptOutcome = (typeof keptOutcomes)[number];
