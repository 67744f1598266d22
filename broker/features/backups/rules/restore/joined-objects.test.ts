/** The rules of a restore decide the same for joined objects and files as for single ones. The histories are random. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochStart } from '../../../../../common/base/leader-epochs.ts';
import { Prng } from '../../../../../common/base/prng.ts';
import { savedPartitionFile } from '../../../../../common/protocol/generated/record/saved-partition.ts';
import { seedCount } from '../../../../../test/support/length.ts';
import type { EpochRange, Invalidation } from '../../../bucket/rules/invalidation.ts';
import type { RemoteObject } from '../../../bucket/rules/object-key.ts';
import { joinedFileRanges, rangesOfFile } from '../../../bucket/rules/points/file-ranges.ts';
import { type SavedLog, savedLog } from '../../../bucket/rules/points/saved-log-format.ts';
import { joinObjects } from './joined-objects.ts';
import { comparedOffsets, coverageOf, extendedTo, newerObjects } from './log-extension.ts';
import { notesFor } from '../../../bucket/rules/history/loss-notes.ts';
import { rebuiltLog } from '../../../bucket/rules/history/rebuilt-log.ts';

interface DrawnBucket {
  readonly objects: RemoteObject[];
  /** The log of each leader at its end. */
  readonly logs: SavedLog[];
  readonly notes: Invalidation[];
}

/** Each leader continues the log of an earlier one, at its end or before. Some objects and notes are missing. */
function drawBucket(prng: Prng): DrawnBucket {
  const { objects, logs, notes }: DrawnBucket = { objects: [], logs: [], notes: [] };
  for (let epoch = 0; logs.length < 4; epoch += prng.chance(0.3) ? 100_000 : 1) {
    const parent = (prng.chance(0.7) ? logs.at(-1) : logs[prng.below(4)]) ?? savedLog();
    const startOffset = Math.max(0, parent.endOffset - (prng.chance(0.5) ? 0 : prng.below(30)));
    if (prng.chance(0.5)) notes.push({ firstEpoch: 0, endEpoch: epoch, offset: startOffset });
    const removed = { reason: 'other-owner', end: prng.below(100) } as const;
    if (prng.chance(0.2)) notes.push({ firstEpoch: 0, endEpoch: epoch, offset: 0, removed });
    if (prng.chance(0.1)) notes.push({ firstEpoch: epoch, endEpoch: epoch + 1, offset: prng.below(100) });
    let endOffset = startOffset;
    for (let left = 1 + prng.below(25); left > 0; left--) {
      const baseOffset = endOffset;
      endOffset += 1 + prng.below(4);
      const object = {
        key: `${epoch}-${endOffset}`,
        baseOffset,
        endOffset,
        leaderEpoch: epoch,
      } as RemoteObject;
      if (prng.chance(0.98)) objects.push(object);
      if (prng.chance(0.02)) objects.push({ ...object, baseOffset: Math.max(startOffset, baseOffset - 9) });
    }
    const epochs = [...parent.epochs.filter((one) => one.startOffset < startOffset), { epoch, startOffset }];
    logs.push(savedLog({ epochs, endOffset }));
  }
  objects.sort((left, right) => left.endOffset - right.endOffset || left.baseOffset - right.baseOffset);
  return { objects, logs, notes };
}

/** The log up to `endOffset`, with a random start. It has forgotten the epochs before that. */
function partOf(prng: Prng, log: SavedLog, endOffset: number): SavedLog {
  const startOffset = prng.chance(0.3) ? 0 : prng.below(endOffset);
  const epochs = log.epochs
    .filter(
      (one, at) => one.startOffset < endOffset && (log.epochs[at + 1]?.startOffset ?? Infinity) > startOffset,
    )
    .map((one) => ({ ...one, startOffset: Math.max(one.startOffset, startOffset) }));
  return { ...log, startOffset, filesOffset: endOffset, endOffset, epochs };
}

function drawPoint(prng: Prng, logs: readonly SavedLog[]): SavedLog {
  const log = prng.pick(logs);
  return partOf(prng, log, 1 + prng.below(log.endOffset));
}

test('joined objects extend and cover a log like single ones', () => {
  let joinedCount = 0;
  for (let seed = 1; seed <= seedCount(2_000); seed++) {
    const prng = new Prng(seed);
    const { objects, logs, notes: invalidations } = drawBucket(prng);
    const saved = drawPoint(prng, logs);
    const newest = newerObjects(saved, { objects, invalidations })[0];
    const ofLeader = logs.find(({ epochs }) => epochs.at(-1)!.epoch === newest?.leaderEpoch);
    const inTrailer = (newest ? partOf(prng, ofLeader!, newest.endOffset).epochs : []) as EpochStart[];
    const resultOf = (entries: readonly RemoteObject[]): unknown => {
      const listing = { objects: entries, invalidations };
      const longer = newest && extendedTo(saved, newest, rebuiltLog(saved, newest, inTrailer, entries));
      return [
        newerObjects(saved, listing)[0],
        coverageOf(longer ?? saved, saved, listing, inTrailer[0]?.startOffset),
      ];
    };
    const joined = joinObjects(objects, comparedOffsets(saved, invalidations));
    joinedCount += objects.length - joined.length;
    assert.deepEqual(resultOf(joined), resultOf(objects), `seed ${seed}`);
  }
  assert.ok(joinedCount > 10_000);
});

test('joined objects and files need the same invalidations as single ones', () => {
  for (let seed = 1; seed <= seedCount(1_000); seed++) {
    const prng = new Prng(seed);
    const { objects, logs, notes: noted } = drawBucket(prng);
    const log = drawPoint(prng, logs);
    const resultOf = (ranges: readonly EpochRange[]): unknown => {
      const { missing, disproved } = notesFor(log, { objects: ranges, known: noted });
      return [new Set(missing), disproved];
    };
    assert.deepEqual(resultOf(joinObjects(objects, [])), resultOf(objects), `seed ${seed}`);
    const other = drawPoint(prng, logs);
    const files = Array.from({ length: other.endOffset / 3 }, (_, at) =>
      savedPartitionFile({ baseOffset: 3 * at, endOffset: 3 * at + 3 }),
    ).filter(({ endOffset }) => endOffset > other.startOffset);
    const saved = savedLog({ ...other, files });
    const single = files.flatMap((file) => rangesOfFile(saved, file));
    assert.deepEqual(resultOf(joinedFileRanges(saved)), resultOf(single), `seed ${seed}`);
  }
});
