// Turns the reports of the leaders that fill a restored topic into the next step of its restore. One failed partition fails the restore.
// The topic is published only when the present leader of each partition has reported a full log.

import type { FillPartitionsResponsePartition } from '../../../../../common/protocol/generated/fill-partitions.ts';
import type {
  RestoredOffsets,
  TopicRestore,
} from '../../../../core/metadata/feature-records/topic-restores.ts';
import { noLeader, type PartitionImage } from '../../../../core/metadata/partition-image.ts';
import type { TopicRestoreStep } from '../topic-restore-steps.ts';

/** The text of a problem is shortened to this length, because it must fit into one string of a metadata record. */
const problemLengthMax = 2_000;

export const failureStep = (problem: string): TopicRestoreStep => ({
  kind: 'fail',
  problem: problem.slice(0, problemLengthMax),
});

/** Returns undefined if nothing has changed. `planned` and `partitions` are indexed by partition. */
export function stepAfterReports(
  restore: Pick<TopicRestore, 'restoredOffsets' | 'problem'>,
  planned: readonly Pick<RestoredOffsets, 'startOffset' | 'endOffset'>[],
  partitions: readonly Pick<PartitionImage, 'leader' | 'leaderEpoch'>[],
  received: readonly FillPartitionsResponsePartition[],
): TopicRestoreStep | undefined {
  const current = received.filter(({ index, leaderEpoch }) => partitions[index]?.leaderEpoch === leaderEpoch);
  const reports = new Map(current.map((report) => [report.index, report]));
  // `restoredOffsets` is the progress: the number of offsets that are committed so far, over all partitions.
  let restoredOffsets = 0;
  let problem = '';
  for (const [index, { startOffset, endOffset }] of planned.entries()) {
    const report = reports.get(index);
    if (report?.hasFailed === true) return failureStep(`partition ${index}: ${report.problem}`);
    restoredOffsets += Math.max(0, Math.min(endOffset, report?.highWatermark ?? 0) - startOffset);
    const { leader } = partitions[index]!;
    const silence = leader === noLeader ? 'it has no leader' : `broker ${leader} does not serve it yet`;
    const reason = report?.problem ?? silence;
    if (problem === '' && reason !== '') problem = `partition ${index}: ${reason}`.slice(0, problemLengthMax);
  }
  if (planned.every((_, index) => reports.get(index)?.isFilled === true))
    return {
      kind: 'publish',
      restoredOffsets,
      leaderEpochs: planned.map((_, index) => reports.get(index)!.leaderEpoch),
    };
  // Progress never falls: a leader that does not answer still has its records.
  restoredOffsets = Math.max(restoredOffsets, restore.restoredOffsets);
  const isSame = restoredOffsets === restore.restoredOffsets && problem === restore.problem;
  return isSame ? undefined : { kind: 'progress', restoredOffsets, problem };
}
