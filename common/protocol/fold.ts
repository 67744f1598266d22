// The state of a fold, which reduces the partitions of a topic to a divisor. Brokers keep it in the metadata, and clients get it from
// DescribeFolds. A source is a partition that closes. Its target has the index `source % to`.
//
//   prepare   The ends of the targets are recorded as `cuts`.
//   fold      Sources are closed, and their writes go to the targets. The phase ends when the content of each source is final.
//   drain     Sources stay readable until their records have expired or were copied.
//   gone      Clients and groups see only the targets. Clients in `writers` still see all partitions.
//   undo      Sources take writes again. They get the state of their producers from the targets.
//   done      Follows `gone` and `undo` after the grace period. After `gone`, the sources are removed.

import { readTopicFold, type TopicFold, writeTopicFold } from './generated/record/topic-fold.ts';
import { ProtocolError } from './protocol-error.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

export const foldPhases = ['prepare', 'fold', 'drain', 'gone', 'undo', 'done'] as const;

export type FoldPhase = (typeof foldPhases)[number];

export type Fold = Readonly<Omit<TopicFold, 'phase'>> & { readonly phase: FoldPhase };

/** In `writers`: there are too many to name them. */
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
