/**
 * Compares the records of all partitions that both sides have.
 *
 * Invariants:
 * - The bounds of all logs are fixed before the first record is read. So the comparison ends also while producers write.
 * - Memory depends on `partitionsAtOnce`, the size of a batch and `keysMax`, but not on the number of records.
 */
import { processInParallel } from '../../../common/flow/parallel-work.ts';
import type { CleanupPolicies } from '../settings.ts';
import { type BothSides, type Comparison, type FindingPlace, orUnchecked, type SideName } from '../sides.ts';
import type { TopicPair } from '../topics.ts';
import { boundsOfCopy } from './copy-end.ts';
import type { PartitionName } from './leader-queue.ts';
import { partitionLabel } from './leader-requests.ts';
import { commonBounds, PartitionComparison } from './partition-comparison.ts';
import { type LogBounds, SideLogs } from './side-logs.ts';

const partitionsAtOnce = 64;
/** A key needs about 200 bytes. */
const keysMaxDefault = 128_000;

const placeOf = (name: PartitionName): FindingPlace => ({
  area: 'records',
  subject: partitionLabel(name),
  ...name,
});

interface FixedPartition {
  readonly name: PartitionName;
  readonly bounds: BothSides<LogBounds>;
}

/** Leaves out the partitions that a side could not answer for. The bounds of NEW are read first, as in `readBoth`. */
async function fixBounds(
  { findings }: Comparison,
  logs: BothSides<SideLogs>,
  names: readonly PartitionName[],
): Promise<FixedPartition[]> {
  const boundsIn = (side: SideName): Promise<(LogBounds | undefined)[]> =>
    Promise.all(names.map((name) => orUnchecked(findings, placeOf(name), () => logs[side].bounds(name))));
  const allInNew = await boundsIn('NEW');
  const allInOld = await boundsIn('OLD');
  return names.flatMap((name, at) => {
    const inOld = allInOld[at];
    const inNew = allInNew[at];
    return inOld === undefined || inNew === undefined ? [] : [{ name, bounds: { OLD: inOld, NEW: inNew } }];
  });
}

/** Leaves out the records that NEW has got after the promotion or the failover of a mirror. */
async function withoutLaterRecords(
  comparison: Comparison,
  logs: BothSides<SideLogs>,
  partitions: readonly FixedPartition[],
): Promise<(FixedPartition & { readonly hasCopyEnded: boolean })[]> {
  const { findings } = comparison;
  const copied = new Map<FixedPartition, BothSides<LogBounds>>();
  const unreadable = new Set(partitions);
  await processInParallel(partitions, partitionsAtOnce, (partition) =>
    orUnchecked(findings, placeOf(partition.name), async () => {
      const bounds = await boundsOfCopy(comparison, { ...partition, logs });
      if (bounds !== undefined) copied.set(partition, bounds);
      unreadable.delete(partition);
    }),
  );
  if (copied.size > 0) {
    const message = `a mirror has ended its copy of ${copied.size} of ${partitions.length} partitions; the records that NEW has got since then are not compared`;
    findings.add({ kind: 'note', area: 'records', subject: 'promoted or stopped topics', message });
  }
  return partitions
    .filter((partition) => !unreadable.has(partition))
    .map((partition) => ({
      name: partition.name,
      bounds: copied.get(partition) ?? partition.bounds,
      hasCopyEnded: copied.has(partition),
    }));
}

export async function compareRecords(
  comparison: Comparison,
  topics: readonly TopicPair[],
  policies: CleanupPolicies,
): Promise<void> {
  const { findings, options } = comparison;
  const logsOf = (side: SideName): SideLogs =>
    new SideLogs(
      comparison,
      side,
      topics.map(({ metadata }) => metadata[side]),
    );
  const logs = { OLD: logsOf('OLD'), NEW: logsOf('NEW') };
  const names = topics.flatMap(({ name, metadata }) => {
    const length = Math.min(metadata.OLD.partitions.length, metadata.NEW.partitions.length);
    return Array.from({ length }, (_, partition) => ({ topic: name, partition }));
  });
  const partitions = await withoutLaterRecords(comparison, logs, await fixBounds(comparison, logs, names));
  const policyOf = ({ topic }: PartitionName): BothSides<string | undefined> => ({
    OLD: policies.OLD.get(topic),
    NEW: policies.NEW.get(topic),
  });
  const total = partitions
    .map(({ name, bounds }) => commonBounds(bounds, policyOf(name)))
    .reduce((sum, { start, end }) => sum + end - start, 0);
  let passed = 0;
  const onAdvance = (offsets: number): void => {
    passed += offsets;
    const share = total === 0 ? 1 : passed / total;
    options.onProgress?.({ area: 'records', share, compared: findings.compared('records') });
  };
  const keysMax = options.keysMax ?? keysMaxDefault;
  // Each check of compaction reads its partition again. So a partition with many missing keys waits for its turn to use all of `keysMax`.
  let lastTurn: Promise<unknown> = Promise.resolve();
  const finishAlone = (partition: PartitionComparison): Promise<void> => {
    const turn = lastTurn.then(async () => {
      while (!(await partition.compare(keysMax))) await partition.checkCompaction();
      await partition.checkCompaction();
    });
    lastTurn = Promise.allSettled([turn]);
    return turn;
  };
  await processInParallel(partitions, partitionsAtOnce, ({ name, bounds, hasCopyEnded }) =>
    orUnchecked(findings, placeOf(name), async () => {
      const policy = policyOf(name);
      const partition = new PartitionComparison(comparison, {
        name,
        logs,
        bounds,
        policy,
        hasCopyEnded,
        onAdvance,
      });
      try {
        if (await partition.compare(Math.ceil(keysMax / partitionsAtOnce))) await partition.checkCompaction();
        else await finishAlone(partition);
      } finally {
        // The ends are known also if the records could not be read.
        partition.reportEnds();
      }
      partition.reportCleanup();
    }),
  );
}
