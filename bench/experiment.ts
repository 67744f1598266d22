/**
 * Types of an experiment, independent of how pairs are run and results are printed. One run puts one load on one side and returns
 * figures; each figure belongs to a row of the results.
 *
 * Invariant: an experiment never compares the sides. The pair runner computes the ratio from the two readings of a pair.
 */
import type { Side } from './side.ts';

export interface Target {
  /** Direction of the target for Caudal's median divided by Kafka's. */
  readonly ratio: 'at least' | 'at most';
  readonly value: number;
  /** Upper bound for Caudal's own figure, in the unit of the measure. */
  readonly absoluteAtMost?: number;
  /** Lower bound for the same. */
  readonly absoluteAtLeast?: number;
  /** Upper bound for the largest of Caudal's own figures, in the unit of the measure. */
  readonly maximumAtMost?: number;
}

export interface Measure {
  /** Name of the figure in a reading. Unique among all experiments. */
  readonly key: string;
  /** For a figure that comes from all runs together: its value in a single run, which decides who won a pair. */
  readonly pairKey?: string;
  readonly row: number;
  readonly metric: string;
  readonly unit: string;
  /** A figure beyond this bound needs a `limit`. The pages do not show the bound. */
  readonly target?: Target;
  /** The cause of Caudal's figure. The report prints it if Kafka leads, or if the figure is beyond its target. */
  readonly limit?: string;
  /** The figure describes the run, so no product leads in it. */
  readonly isContext?: boolean;
  /** Only Caudal is measured. */
  readonly oursOnly?: boolean;
}

/** Rates and their shares are better when they are higher. All other figures are costs: time, memory or CPU. */
export const isRate = (unit: string): boolean => unit.endsWith('/s') || unit === '% of the best rate';

export interface Reading {
  readonly figures: Readonly<Record<string, number>>;
  /** CPU use of the load tool, as a share of one core from 0 to 1. */
  readonly clientCpu?: number;
  /** The number of runs after which Kafka was warm, if the experiment has warmed it up by itself. */
  readonly warmUpRuns?: number;
  /** Deletes the data of the run. Called after both sides of the pair have run. */
  readonly cleanUp?: () => Promise<void>;
}

export interface Size {
  readonly seconds: number;
  readonly bytesMax: number;
  /** Factor for sizes, counts and waits: 1, or less for a smoke test of the harness. */
  readonly share: number;
}

export interface Experiment {
  readonly name: string;
  /** Short description of the method. It is stored with each result. */
  readonly how: string;
  /** Tells which side syncs to disk. `regimeWords` of report.ts has the values. */
  readonly regime: string;
  readonly measures: readonly Measure[];
  /** True: the experiment uses the long-lived, warmed-up brokers of the sides. False: it starts its own brokers. */
  readonly usesSharedBrokers: boolean;
  /** True: the experiment uses the long-lived, warmed-up clusters of the sides. */
  readonly usesSharedClusters?: boolean;
  /** The key of the figure that shows when Kafka is warm. Default: the first. */
  readonly warmKey?: string;
  /** Maximum number of pairs, for an experiment that takes long. */
  readonly pairsMax?: number;
  /** Begin with pairs that are not counted: on long-lived brokers until Kafka is warm, and otherwise one. Default: true. */
  readonly warmUp?: boolean;
  run(side: Side, size: Size): Promise<Reading>;
  /** Stops the processes that the experiment itself started. */
  finish?(): Promise<void>;
  /** Called between a full warm-up and the counted pairs. */
  afterWarmUp?(): Promise<void>;
}
