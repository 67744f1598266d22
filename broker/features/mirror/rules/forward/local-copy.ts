// Decides the answer to a forwarded write from the local copy of its partition. The source cluster's answer alone is not enough, because
// that cluster can lose the batch, and a failover can end the copy before the batch is here.

import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import type { MirroredTopic } from '../../../../core/metadata/feature-records/topic-mirror.ts';
import type {
  ProducerBatch,
  ProducerEntry,
  ProducerVerdict,
} from '../../../../core/partition/producer-state.ts';
import {
  isSequenceError,
  maybeStored,
  notLeader,
  type SourceResult,
  type StoredAtSource,
  type WriteFailure,
} from './write-failures.ts';

/** The mirrored partition, as its leader in this cluster sees it. */
export interface LocalCopy {
  readonly topicImage: MirroredTopic;
  readonly partition: number;
  /** True if this broker no longer leads the partition. */
  readonly hasEnded: boolean;
  readonly highWatermark: number;
  /** Both take the id that the client uses, and find its forwarded batches. */
  producer(producerId: number): ProducerEntry | undefined;
  checkProducer(batch: ProducerBatch): ProducerVerdict;
}

/** False if this leader copies no more records. The offset of a pending write may then get another record, such as the reset marker. */
export function isStillCopied({ hasEnded, topicImage: { mirror }, partition }: LocalCopy): boolean {
  const isCopying = mirror?.phase === 'copying' || mirror?.phase === 'holding' || mirror?.phase === 'paused';
  return !hasEnded && isCopying && !mirror.partitions[partition]?.failure;
}

/** The answer for the pending writes of a partition that is no longer copied. */
export const failureAtEndOf = ({ hasEnded }: LocalCopy): WriteFailure =>
  hasEnded ? notLeader : maybeStored('the copy has ended');

/**
 * Tells what the copy has at the offsets where the source cluster has stored a batch:
 * - `not-committed`: nothing that a failover would keep. The write waits.
 * - `committed`: the batch. For a producer without an id, only the offset shows that.
 * - `other-records`: the source cluster has lost the batch after its answer, and has given the offsets to other records.
 */
export function presenceInCopy(
  copy: LocalCopy,
  header: ProducerBatch,
  baseOffset: number,
): 'not-committed' | 'committed' | 'other-records' {
  const lastOffset = baseOffset + header.recordsCount - 1;
  if (!isStillCopied(copy) || lastOffset >= copy.highWatermark) return 'not-committed';
  if (header.producerId < 0) return 'committed';
  const lastOfProducer = copy.producer(header.producerId)?.batches.at(-1)?.lastOffset ?? -1;
  return lastOfProducer >= lastOffset ? 'committed' : 'other-records';
}

/** Returns the offset of the first attempt if the local copy has this batch already. */
export function storedHere(copy: LocalCopy, header: ProducerBatch): StoredAtSource | undefined {
  const verdict = header.producerId < 0 ? undefined : copy.checkProducer(header);
  if (verdict?.kind !== 'duplicate') return undefined;
  return { errorCode: errorCode.NONE, baseOffset: verdict.batch.baseOffset, logAppendTimeMs: -1 };
}

/** Compares the result of the source cluster with the local copy, which ended at `endBefore` when the write arrived. */
export function checkedResult(
  copy: LocalCopy,
  header: ProducerBatch,
  result: SourceResult,
  endBefore: number,
): SourceResult {
  // The source cluster has lost records, or has another topic of this name. The copy does not have the batch at that offset.
  if ('baseOffset' in result)
    return result.baseOffset < endBefore ? maybeStored('its log is shorter than the copy') : result;
  if (!isSequenceError(result.errorCode)) return result;
  // The source cluster remembers only five batches of a producer. A producer that got this error for a stored batch would write it again.
  const stored = storedHere(copy, header);
  if (stored !== undefined) return stored;
  const isUnconfirmed =
    result.errorCode === errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER &&
    copy.checkProducer(header).kind === 'fresh';
  return isUnconfirmed ? maybeStored('the copy does not show the gap in its sequence yet') : result;
}
