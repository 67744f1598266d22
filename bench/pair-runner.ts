/**
 * Runs an experiment as interleaved pairs (A B, A B, ...) after pairs of the same size that are not counted.
 *
 * The speed of the machine drifts, so both sides run in turn. The ratios within the pairs show how certain a lead is. The data of a
 * pair is deleted only after both sides have run.
 */
import { type Experiment, isRate, type Measure, type Reading, type Size } from './experiment.ts';
import { processorName } from './machine-facts.ts';
import { machineCounters } from './process-facts.ts';
import type { Side } from './side.ts';
import { hasStoppedImproving, type Spread, spreadOf } from './statistics.ts';
import { brokerWarmUpRunsMin, clusterWarmUpRunsMin, warmUpRunsMax } from './warm-up.ts';

export interface MeasureResult {
  readonly measure: Measure;
  /** Absent for a measure that only Caudal has. */
  readonly theirs?: Spread;
  readonly ours?: Spread;
  /** Ratio of Caudal to Kafka within each pair. */
  readonly ratio?: Spread;
}

export interface ExperimentResult {
  readonly name: string;
  readonly how: string;
  readonly regime: string;
  readonly pairs: number;
  /** The runs of this load after which Kafka's figure had stopped improving. Absent after a warm-up of fixed length. */
  readonly warmUpRuns?: number;
  readonly results: readonly MeasureResult[];
  readonly clientCpu?: { readonly theirs: number; readonly ours: number };
  readonly stealSeconds: number;
  readonly seconds: number;
  readonly loadBefore: number;
  readonly freeBytesBefore: number;
  readonly freeBytesAfter: number;
  readonly measuredAt: string;
  readonly processor: string;
  readonly commit: string;
}

export interface PairOptions {
  readonly theirs: Side;
  readonly ours: Side;
  readonly pairs: number;
  readonly size: Size;
  /** False for a smoke test, which has one pair that is not counted. */
  readonly warmsFully: boolean;
  readonly commit: string;
  readonly progress: (text: string) => void;
}

interface Pair {
  readonly theirs: Reading;
  readonly ours: Reading;
}

export async function runPairs(experiment: Experiment, options: PairOptions): Promise<ExperimentResult> {
  const pairs = Math.min(options.pairs, experiment.pairsMax ?? Infinity);
  const before = await machineCounters();
  const started = performance.now();
  const counted: Pair[] = [];
  let warmUpRuns: number | undefined;
  try {
    if (experiment.usesSharedBrokers) {
      await options.theirs.shared();
      await options.ours.shared();
    }
    if (experiment.usesSharedClusters === true && experiment.warmUp !== false) {
      await options.theirs.cluster();
      await options.ours.cluster();
    }
    if (experiment.warmUp !== false) {
      warmUpRuns = await runUncountedPairs(experiment, options);
    }
    for (let done = 0; done < pairs; done += 1) {
      options.progress(`${experiment.name}: pair ${done + 1} of ${pairs}`);
      counted.push(await onePair(experiment, options));
    }
  } finally {
    await experiment.finish?.();
  }
  const after = await machineCounters();
  const clientCpu = clientCpuOf(counted);
  warmUpRuns ??= counted[0]?.theirs.warmUpRuns;
  return {
    name: experiment.name,
    how: experiment.how,
    regime: experiment.regime,
    pairs,
    ...(warmUpRuns === undefined ? {} : { warmUpRuns }),
    results: experiment.measures.map((measure) => resultOf(measure, counted)),
    ...(clientCpu === undefined ? {} : { clientCpu }),
    stealSeconds: after.stealSeconds - before.stealSeconds,
    seconds: (performance.now() - started) / 1000,
    loadBefore: before.load,
    freeBytesBefore: before.freeBytes,
    freeBytesAfter: after.freeBytes,
    measuredAt: new Date().toISOString(),
    processor: processorName(),
    commit: options.commit,
  };
}

/** By the long-lived broker or cluster of Kafka. One that replaces it begins at zero. */
const warmUpRunsSoFar = new WeakMap<object, number>();

/** Repeats the load on long-lived brokers until Kafka's figure no longer improves, and returns the number of its runs. */
async function runUncountedPairs(experiment: Experiment, options: PairOptions): Promise<number | undefined> {
  const {
    key,
    unit,
    oursOnly = false,
  } = experiment.measures.find((measure) => measure.key === experiment.warmKey) ?? experiment.measures[0]!;
  const hasLongLivedBrokers = experiment.usesSharedBrokers || experiment.usesSharedClusters === true;
  if (!options.warmsFully || !hasLongLivedBrokers || oursOnly) {
    await onePair(experiment, options);
    return undefined;
  }
  const figures: number[] = [];
  const jvms = await (experiment.usesSharedBrokers ? options.theirs.shared() : options.theirs.cluster());
  const earlierRuns = warmUpRunsSoFar.get(jvms) ?? 0;
  const runsMin = (experiment.usesSharedBrokers ? brokerWarmUpRunsMin : clusterWarmUpRunsMin) - earlierRuns;
  while (figures.length < runsMin || !hasStoppedImproving(figures, isRate(unit) ? 'higher' : 'lower')) {
    if (figures.length === warmUpRunsMax) throw new Error(`Kafka still gets faster: ${figures.join(', ')}`);
    // V8 is warm much sooner, so the time goes to the JVM.
    if (figures.length % 4 !== 3) {
      const reading = await experiment.run(options.theirs, options.size);
      await reading.cleanUp?.();
      figures.push(reading.figures[key]!);
    } else {
      figures.push((await onePair(experiment, options)).theirs.figures[key]!);
    }
  }
  warmUpRunsSoFar.set(jvms, earlierRuns + figures.length);
  options.progress(
    `${experiment.name}: Kafka is warm after ${figures.map((one) => Number(one.toPrecision(3))).join('; ')} ${unit}`,
  );
  await experiment.afterWarmUp?.();
  return figures.length;
}

async function onePair(experiment: Experiment, { theirs, ours, size }: PairOptions): Promise<Pair> {
  const ran: Reading[] = [];
  try {
    for (const side of [theirs, ours]) {
      ran.push(await experiment.run(side, size));
    }
  } finally {
    for (const reading of ran) {
      await reading.cleanUp?.();
    }
  }
  const [first, second] = ran;
  if (first === undefined || second === undefined) {
    throw new Error('a pair needs two readings');
  }
  return { theirs: first, ours: second };
}

export function resultOf(measure: Measure, pairs: readonly Pair[]): MeasureResult {
  const ours = figuresOf(measure, pairs, 'ours');
  const theirs = figuresOf(measure, pairs, 'theirs');
  if (ours.length === 0 || measure.oursOnly === true) {
    return ours.length === 0 ? { measure } : { measure, ours: spreadOf(ours) };
  }
  const key = measure.pairKey ?? measure.key;
  const ratios = pairs.map(({ ours: { figures: own }, theirs: { figures: other } }) =>
    own[key] === other[key] ? 1 : own[key]! / other[key]!,
  );
  // A count of Kafka can be zero, and JSON has no infinity.
  const ratio = spreadOf(ratios.map((one) => Math.min(one, Number.MAX_SAFE_INTEGER)));
  return { measure, theirs: spreadOf(theirs), ours: spreadOf(ours), ratio };
}

function figuresOf(measure: Measure, pairs: readonly Pair[], side: keyof Pair): number[] {
  return pairs.flatMap((pair) => pair[side].figures[measure.key] ?? []);
}

function clientCpuOf(pairs: readonly Pair[]): { theirs: number; ours: number } | undefined {
  const of = (side: keyof Pair): number[] => pairs.flatMap((pair) => pair[side].clientCpu ?? []);
  const theirs = of('theirs');
  const ours = of('ours');
  if (theirs.length === 0 || ours.length === 0) {
    return undefined;
  }
  return { theirs: spreadOf(theirs).median, ours: spreadOf(ours).median };
}
