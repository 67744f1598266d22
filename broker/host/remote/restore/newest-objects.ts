// Compares a tiered partition of a restore point with the objects that the bucket has now. The old cluster has gone on after the point:
// newer objects extend the log, and retention may have deleted its start.

import type { EpochStart } from '../../../../common/base/leader-epochs.ts';
import type { SavedPartition } from '../../../../common/protocol/generated/record/saved-partition.ts';
import { decodeTrailer } from '../../../core/remote/object-format.ts';
import { partitionPrefix, type RemoteObject } from '../../../core/remote/object-key.ts';
import { type ValidOffsets, validOffsets } from '../../../core/remote/valid-offsets.ts';
import type { ListedRemoteObject } from '../bucket-calls.ts';
import type { PointStore } from '../points/point-store.ts';
import type { RestoreRun } from './restore-run.ts';

export interface FoundPartition {
  readonly saved: SavedPartition;
  /** Of all objects, valid or not. -1 without one. */
  readonly highestEpoch: number;
  /** Records of the point that no object has any more. They are gone if they were the first ones, and unreadable otherwise. */
  readonly missing: readonly ValidOffsets[];
}

/** The longest runs of offsets that valid objects cover, in order. */
function runsOf(
  objects: readonly RemoteObject[],
  history: readonly EpochStart[],
  start: number,
): ValidOffsets[] {
  const runs: ValidOffsets[] = [];
  const parts = objects.flatMap((object) => validOffsets(object, history, start) ?? []);
  for (const { from, end } of parts.sort((left, right) => left.from - right.from)) {
    const last = runs.at(-1);
    if (last === undefined || last.end < from) runs.push({ from, end });
    else runs[runs.length - 1] = { from: last.from, end: Math.max(last.end, end) };
  }
  return runs;
}

/** The last leader that has uploaded knows the history of the log best. Its trailer has it. */
async function extended(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  saved: SavedPartition,
  objects: readonly RemoteObject[],
): Promise<SavedPartition> {
  const lastEpoch = saved.epochs.at(-1)?.epoch ?? -1;
  const newer = objects.filter(
    ({ leaderEpoch, endOffset }) => leaderEpoch >= lastEpoch && endOffset > saved.endOffset,
  );
  newer.sort((left, right) => right.leaderEpoch - left.leaderEpoch || right.endOffset - left.endOffset);
  for (const object of newer) {
    const trailer = await store.download(object.key, [object.dataBytes, object.trailerBytes], (bytes) =>
      decodeTrailer(bytes, object, run.ports.crc32c),
    );
    if (trailer === undefined) {
      run.ports.logger.error('an object after the restore point is damaged', { key: object.key });
      continue;
    }
    const usable = objects.filter(
      ({ endOffset, leaderEpoch }) => leaderEpoch < object.leaderEpoch || endOffset <= object.endOffset,
    );
    const end = runsOf(usable, trailer.epochs, saved.startOffset).at(-1)?.end ?? 0;
    if (end > saved.endOffset)
      return { ...saved, copiedOffset: end, endOffset: end, epochs: [...trailer.epochs], copies: [] };
  }
  return saved;
}

export async function withNewestObjects(
  run: Pick<RestoreRun, 'ports' | 'calls' | 'retry'>,
  store: PointStore,
  inPoint: SavedPartition,
): Promise<FoundPartition> {
  const prefix = partitionPrefix(store.clusterId, inPoint.topicId, inPoint.index);
  const listed = await run.retry(async () => {
    const all: ListedRemoteObject[] = [];
    for await (const page of run.calls.objects(prefix, 0, 1_000)) all.push(...page);
    return all;
  });
  const objects = listed.filter(({ isWhole }) => isWhole);
  const saved = await extended(run, store, inPoint, objects);
  const { startOffset, copiedOffset } = saved;
  const runs = runsOf(objects, saved.epochs as EpochStart[], startOffset).filter(
    ({ from }) => from < copiedOffset,
  );
  const missing = [...runs, { from: copiedOffset }]
    .map(({ from }, at) => ({ from: runs[at - 1]?.end ?? startOffset, end: from }))
    .filter(({ from, end }) => from < end);
  const highestEpoch = listed.reduce((highest, { leaderEpoch }) => Math.max(highest, leaderEpoch), -1);
  return { saved: { ...saved, startOffset: runs[0]?.from ?? copiedOffset }, highestEpoch, missing };
}
