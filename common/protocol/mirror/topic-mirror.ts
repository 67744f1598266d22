// The state of a mirrored topic. Brokers keep it in the metadata. The phases:
//
//   copying    Each leader copies its partition from the source cluster. Clients cannot write, except through forwarded writes.
//   paused     Nothing is copied.
//   holding    A promotion has begun. Writes wait, and the leaders copy to the source's end. The topic can still return to `copying`.
//   promoting  The promotion is decided. Each leader appends the reset marker.
//   promoted   All partitions take writes.
//   stopping   A failover is decided. Each leader aborts the open transactions, and appends the reset marker.
//   stopped    All partitions take writes. The source cluster may have records that they lack.
//   cutting    A failback has begun. Clients cannot write, and nothing is copied. When a person agrees to the cuts, `copying` follows.

import {
  readTopicMirrorRecord,
  type TopicMirrorRecord,
  writeTopicMirrorRecord,
} from '../generated/record/topic-mirror-record.ts';
import { decodeFold, encodeFold, type Fold } from '../fold.ts';
import { ProtocolError } from '../protocol-error.ts';
import { Reader } from '../reader.ts';
import { Writer } from '../writer.ts';

export const mirrorPhases = [
  'copying',
  'paused',
  'holding',
  'promoting',
  'promoted',
  'stopping',
  'stopped',
  'cutting',
] as const;

export type MirrorPhase = (typeof mirrorPhases)[number];

export type TopicMirror = Readonly<Omit<TopicMirrorRecord, 'phase' | 'followedFold'>> & {
  readonly phase: MirrorPhase;
  /** The fold of the source, until it has ended here. It is not the topic's own fold, which a controller of release 0.2.0 would run. */
  readonly fold?: Fold;
};

export function encodeTopicMirror(mirror: TopicMirror): Uint8Array {
  const writer = new Writer();
  const followedFold = mirror.fold === undefined ? null : encodeFold(mirror.fold);
  writeTopicMirrorRecord(writer, { ...mirror, followedFold }, 0);
  return writer.toBytes();
}

/** Throws ProtocolError. */
export function decodeTopicMirror(bytes: Uint8Array): TopicMirror {
  const mirror = readTopicMirrorRecord(new Reader(bytes), 0);
  const phase = mirrorPhases.find((known) => known === mirror.phase);
  if (phase === undefined) throw new ProtocolError(`the phase ${mirror.phase} of a mirror is not known`);
  // The fold becomes the topic's own one with the first reset marker. Release 0.2.0 leaves the field, and opens all partitions.
  const isFollowed =
    mirror.followedFold !== null && mirror.partitions.every(({ resetOffset }) => resetOffset < 0);
  const fold = isFollowed ? decodeFold(mirror.followedFold!) : undefined;
  return { ...mirror, phase, ...(fold && { fold }) };
}
