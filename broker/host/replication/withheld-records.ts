// Withholds records from consumers for an order barrier. The topic keeps the offsets, so they also apply to replicas that arrive later.

import type { Replica } from './replica.ts';

export interface WithholdingTopic {
  readonly replicas: readonly (Replica | undefined)[];
  /** By partition: the first offset that is withheld. */
  withheld?: Map<number, number>;
}

export function withhold(topic: WithholdingTopic, partition: number, from: number): void {
  (topic.withheld ??= new Map()).set(partition, from);
  const fetches = topic.replicas[partition]?.fetches;
  if (fetches === undefined || fetches.withheldFrom === from) return;
  fetches.withheldFrom = from;
  fetches.wake();
}

/** Infinity if no records are withheld. */
export const withheldFrom = (topic: WithholdingTopic, partition: number): number =>
  topic.withheld?.get(partition) ?? Infinity;
