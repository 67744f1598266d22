// Control records of the metadata log (KIP-595, KIP-853): the leader of an epoch, the version of the quorum's protocol, and its
// voters.

import { offset, type Offset, type Uuid } from '../../../common/base/brand.ts';
import { kRaftVersion } from '../../core/metadata/features.ts';
import { VoterHistory } from '../../core/raft/voter-history.ts';
import { type ReplicaKey, type Voter, VoterSet } from '../../core/raft/voter-set.ts';
import type { Crc32c } from '../../../common/port/checksum.ts';
import {
  kRaftVersionRecord,
  writeKRaftVersionRecord,
} from '../../../common/protocol/generated/record/kraft-version-record.ts';
import {
  leaderChangeMessage,
  leaderChangeMessageGrantingVoter,
  leaderChangeMessageVoter,
  writeLeaderChangeMessage,
} from '../../../common/protocol/generated/record/leader-change-message.ts';
import {
  readVotersRecord,
  votersRecord,
  votersRecordEndpoint,
  votersRecordKRaftVersionFeature,
  votersRecordVoter,
  writeVotersRecord,
} from '../../../common/protocol/generated/record/voters-record.ts';
import { isControlBatch } from '../../../common/protocol/record-batch.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import {
  type ControlRecord,
  controlRecordsIn,
  controlType,
  encodeControlBatch,
  type MetadataBatchStart,
} from '../metadata-log/metadata-batch.ts';
import { readSnapshotStart, type SnapshotId, type SnapshotTools } from '../metadata-log/metadata-snapshot.ts';
import type { StoredRaftLog } from '../metadata-log/stored-raft-log.ts';

/** Tagged field of VotersRecord with the replicas that were removed by request. Kafka ignores it. */
const removedTag = 10_000;

function valueOf(write: (writer: Writer) => void): Uint8Array {
  const writer = new Writer(256);
  write(writer);
  return writer.toBytes();
}

/** Kafka writes and reads version 0, which has no directory ids. */
const leaderChangeVersion = 0;

function leaderChange({ id: leaderId }: Voter, { voters }: VoterSet): ControlRecord {
  const message = leaderChangeMessage({
    version: leaderChangeVersion,
    leaderId,
    voters: voters.map(({ id }) => leaderChangeMessageVoter({ voterId: id })),
    grantingVoters: [leaderChangeMessageGrantingVoter({ voterId: leaderId })],
  });
  return {
    type: controlType.leaderChange,
    value: valueOf((writer) => writeLeaderChangeMessage(writer, message, leaderChangeVersion)),
  };
}

const encodeRemoved = (removed: readonly ReplicaKey[]): Uint8Array =>
  valueOf((writer) => {
    writer.compactArrayLength(removed.length);
    for (const { id, directoryId } of removed) {
      writer.int32(id);
      writer.uuid(directoryId);
    }
  });

function decodeRemoved(bytes: Uint8Array): ReplicaKey[] {
  const reader = new Reader(bytes);
  return Array.from({ length: reader.compactArrayLength() }, () => ({
    id: reader.int32(),
    directoryId: reader.uuid(),
  }));
}

function votersChange({ voters, removed }: VoterSet): ControlRecord {
  const record = votersRecord({
    ...(removed.length === 0 ? {} : { unknownTags: [{ tag: removedTag, bytes: encodeRemoved(removed) }] }),
    voters: voters.map(({ id, directoryId, endpoints }) =>
      votersRecordVoter({
        voterId: id,
        voterDirectoryId: directoryId,
        endpoints: endpoints.map((endpoint) => votersRecordEndpoint({ ...endpoint })),
        kRaftVersionFeature: votersRecordKRaftVersionFeature({
          minSupportedVersion: 0,
          maxSupportedVersion: kRaftVersion,
        }),
      }),
    ),
  });
  return {
    type: controlType.voters,
    value: valueOf((writer) => writeVotersRecord(writer, record, 0)),
  };
}

function versionChange(): ControlRecord {
  const version = kRaftVersionRecord({ kRaftVersion });
  return {
    type: controlType.kRaftVersion,
    value: valueOf((writer) => writeKRaftVersionRecord(writer, version, 0)),
  };
}

/** The state of the quorum, as a snapshot contains it. */
export const quorumRecords = (voters: VoterSet): readonly ControlRecord[] => [
  versionChange(),
  votersChange(voters),
];

/** The first batch of an epoch. If the log has no voters yet, it also contains the first ones. */
export function encodeEpochStart(
  leader: Voter,
  voters: { readonly set: VoterSet; readonly isInLog: boolean },
  place: MetadataBatchStart,
  crc32c: Crc32c,
): Uint8Array {
  const records = [leaderChange(leader, voters.set)];
  if (!voters.isInLog) records.push(...quorumRecords(voters.set));
  return encodeControlBatch(records, place, crc32c);
}

export const encodeVoters = (voters: VoterSet, place: MetadataBatchStart, crc32c: Crc32c): Uint8Array =>
  encodeControlBatch([votersChange(voters)], place, crc32c);

/** Returns the voter sets of a batch with their offsets. Throws ProtocolError. */
export function votersIn(
  bytes: Uint8Array,
  start: number,
): { readonly at: Offset; readonly voters: VoterSet }[] {
  if (!isControlBatch(bytes, start)) return [];
  return controlRecordsIn(bytes, start)
    .filter(({ type }) => type === controlType.voters)
    .map(({ value, at }) => {
      const { voters, unknownTags = [] } = readVotersRecord(new Reader(value), 0);
      const set = voters.map(({ voterId, voterDirectoryId, endpoints }) => ({
        id: voterId,
        directoryId: voterDirectoryId as Uuid,
        endpoints: endpoints.map(({ name, host, port }) => ({ name, host, port })),
      }));
      const removed = unknownTags.find(({ tag }) => tag === removedTag)?.bytes;
      return {
        at: offset(at),
        voters: new VoterSet(set, removed === undefined ? [] : decodeRemoved(removed)),
      };
    });
}

/** The voters of a snapshot; nobody if it has none. Throws MetadataLogError and DiskError. */
export const votersOfSnapshot = (tools: SnapshotTools, snapshot: SnapshotId): VoterSet =>
  votersIn(readSnapshotStart(tools, snapshot), 0)[0]?.voters ?? new VoterSet([]);

/** Returns the voters of a stored log. `first` are those of a cluster whose log has none yet. */
export function voterHistoryOf({ snapshot, segments }: StoredRaftLog, first: VoterSet): VoterHistory {
  const history = new VoterHistory();
  const [ofSnapshot] = snapshot === undefined ? [] : votersIn(snapshot.start, 0);
  if (snapshot === undefined || ofSnapshot === undefined) history.add(offset(-1), first);
  else history.replaced(snapshot.endOffset, ofSnapshot.voters);
  for (const { bytes, batches } of segments)
    for (const start of batches)
      for (const { at, voters } of votersIn(bytes, start))
        if (at >= (snapshot?.endOffset ?? 0)) history.add(at, voters);
  return history;
}
