// The state of a fold. A fold reduces a topic from `from` partitions to `to` partitions, where `to` divides `from`. Brokers keep this state
// in the metadata, and clients get it from DescribeFolds.
//
// The fold closes the partitions from `to` on. The target of a closed partition p is the partition `p % to`, which takes its writes. For
// example, in a fold from 6 to 2, partition 0 is the target of the closed partitions 2 and 4. The phases:
//
//   prepare   The high watermark of each target is stored as its join offset. All batches that it takes for closed partitions come later.
//   fold      The partitions are closed, and their writes go to the targets. The phase ends when the records of each are final.
//   drain     The closed partitions stay readable until their records have expired, or were merged into the targets (compacted topics).
//   gone      Clients and groups see only the targets. Only the clients in `writers` still see the closed partitions.
//   undo      The partitions are reopened. They get the state of their producers from the targets, and take writes again.
//   done      Follows `gone` or `undo` after the grace period, `caudal.fold.grace.ms`. After `gone`, the closed partitions are removed.
//
// The stored record and the requests have other names: `source` is a closed partition, `cuts` are the join offsets, and `copies` is true
// if the fold merges keys.

import { readTopicFold, type TopicFold, writeTopicFold } from './generated/record/topic-fold.ts';
import { ProtocolError } from './protocol-error.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/** A target stores the batches of a closed partition under the producer id `lane * laneSize + real id`. DescribeProducers shows these ids. */
export const laneSize: number = 2 ** 36;

export const foldPhases = ['prepare', 'fold', 'drain', 'gone', 'undo', 'done'] as const;

export type FoldPhase = (typeof foldPhases)[number];

export type Fold = Readonly<Omit<TopicFold, 'phase'>> & { readonly phase: FoldPhase };

/** Replaces the names in `writers` when there are too many. All clients then count as writers. */
export const everyWriter = '*';

export function encodeFold(fold: Fold): Uint8Array {
  const writer = new Writer();
  writeTopicFold(writer, fold, 0);
  return writer.toBytes();
}

/** Throws ProtocolError. */
export function decodeFold(bytes: Uint8Array): Fold {
  const fold = readTopicFold(new Reader(bytes), 0);
  const phase = foldPhases.find((known) => known === fold.phase);
  if (phase === undefined) throw new ProtocolError(`the phase ${fold.phase} of a fold is not known`);
  return { ...fold, phase };
}
