// The moments at which a partition may have lost committed records, so that new records get their offsets: an unclean election, a power
// failure with `flush.mode=replicated`, a restore, and a cut of a mirror. The metadata has them in a tagged field of PartitionRecord and
// PartitionChangeRecord. Apache Kafka and older releases ignore the field.

import { Reader, type UnknownTag } from '../reader.ts';
import { Writer } from '../writer.ts';

export interface PossibleLoss {
  /** The first leader epoch after the loss. */
  readonly leaderEpoch: number;
  readonly atMs: number;
  /** The first lost offset. -1 if only the log knows it: its first epoch from `leaderEpoch` on begins there. */
  readonly offset: number;
  /**
   * Groups go back to this offset, although the log keeps its records. After an election, an unproven tail begins there. After the cut of a
   * mirror, it is the first record of the aborted transactions whose markers are lost.
   */
  readonly returnOffset?: number;
}

const lossesTag = 10_000;
const lossBytes = 20;
const returnOffsetsTag = 10_001;
const returnOffsetBytes = 8;
/** A group coordinator must run once within this many losses of a partition. */
export const lossesMax = 16;

/** The result is in the order of the epochs. */
export const withLoss = (losses: readonly PossibleLoss[] | undefined, loss: PossibleLoss): PossibleLoss[] =>
  [...(losses ?? []).filter(({ leaderEpoch }) => leaderEpoch < loss.leaderEpoch), loss].slice(-lossesMax);

/** Adds a loss that a controller of Apache Kafka or of an older release has not noted, unless the list has it. */
export function withUnnotedLoss(
  noted: readonly PossibleLoss[] | undefined,
  loss: PossibleLoss,
): readonly PossibleLoss[] {
  if (noted?.some(({ leaderEpoch }) => leaderEpoch === loss.leaderEpoch) === true) return noted;
  return [...(noted ?? []), loss].sort((a, b) => a.leaderEpoch - b.leaderEpoch);
}

export function lossesFields(losses: readonly PossibleLoss[] | undefined): { unknownTags?: UnknownTag[] } {
  if (losses === undefined) return {};
  const writer = new Writer(losses.length * lossBytes);
  for (const { leaderEpoch, atMs, offset } of losses) {
    writer.int32(leaderEpoch);
    writer.int64(Math.floor(atMs));
    writer.int64(offset);
  }
  const unknownTags = [{ tag: lossesTag, bytes: writer.toBytes() }];
  if (losses.every(({ returnOffset }) => returnOffset === undefined)) return { unknownTags };
  const offsets = new Writer(losses.length * returnOffsetBytes);
  for (const { returnOffset = -1 } of losses) offsets.int64(returnOffset);
  return { unknownTags: [...unknownTags, { tag: returnOffsetsTag, bytes: offsets.toBytes() }] };
}

/** Returns undefined if the field is missing or has an impossible size. */
export function lossesIn(tags: readonly UnknownTag[] | undefined): PossibleLoss[] | undefined {
  const bytes = tags?.find(({ tag }) => tag === lossesTag)?.bytes;
  if (bytes === undefined || bytes.length === 0 || bytes.length % lossBytes !== 0) return undefined;
  const reader = new Reader(bytes);
  const length = bytes.length / lossBytes;
  const offsetBytes = tags!.find(({ tag }) => tag === returnOffsetsTag)?.bytes;
  const offsets = offsetBytes?.length === length * returnOffsetBytes ? new Reader(offsetBytes) : undefined;
  return Array.from({ length }, () => {
    const loss = { leaderEpoch: reader.int32(), atMs: reader.int64(), offset: reader.int64() };
    const returnOffset = offsets?.int64() ?? -1;
    return returnOffset < 0 ? loss : { ...loss, returnOffset };
  });
}
