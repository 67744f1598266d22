// The checks that an administrator or the operator makes before and after restarting a broker.

import type { BrokerProblem } from './broker-problem.ts';

export interface SafetyProblem {
  readonly kind: string;
  /** Number of partitions or nodes. */
  readonly count: number;
  /** The first of them. */
  readonly names: readonly string[];
}

export interface SafetyView {
  /** What would become unavailable if these nodes stopped now; empty if they may stop. */
  lossesWithout(nodes: ReadonlySet<number>): readonly SafetyProblem[];
  /** True if less would become unavailable later, when all nodes run and all replicas are in sync. */
  waitHelps(nodes: ReadonlySet<number>): boolean;
  /** What is missing until everything is replicated again. */
  missingParts(): readonly SafetyProblem[];
  brokerProblems(): readonly BrokerProblem[];
}
