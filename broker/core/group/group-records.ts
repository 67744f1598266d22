// The records that change the groups of a coordinator. Most are stored in `__consumer_offsets` (`group-codec.ts`). The progress of a
// rebalance and deadlines are only applied.

import type { WallMs } from '../../../common/base/brand.ts';
import type { GroupMetadataKey } from '../../../common/protocol/generated/record/group-metadata-key.ts';
import type { GroupMetadataValue } from '../../../common/protocol/generated/record/group-metadata-value.ts';
import type { OffsetCommitKey } from '../../../common/protocol/generated/record/offset-commit-key.ts';
import type { OffsetCommitValue } from '../../../common/protocol/generated/record/offset-commit-value.ts';
import type { TransactionMarker } from '../../../common/protocol/transaction-marker.ts';
import type { ClassicGroup } from './classic/classic-group.ts';
import type { ConsumerRecord } from './consumer/consumer-records.ts';
import type { ShareRecordOutline } from './share-outline.ts';

export interface OffsetCommitRecord {
  readonly type: 'OffsetCommit';
  readonly key: OffsetCommitKey;
  readonly value: OffsetCommitValue | null;
}

export interface GroupMetadataRecord {
  readonly type: 'GroupMetadata';
  readonly key: GroupMetadataKey;
  readonly value: GroupMetadataValue | null;
}

/** Records of consumer groups and share groups, whose members have epochs. */
export type EpochRecord = ConsumerRecord | ShareRecordOutline;

/** Records that are written to the log. */
export type StoredRecord = OffsetCommitRecord | GroupMetadataRecord | EpochRecord;

/** An offset that a transaction commits. In the log it is an offset commit, in a batch of the transaction. */
export interface PendingOffsetRecord {
  readonly type: 'PendingOffset';
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly key: OffsetCommitKey;
  readonly value: OffsetCommitValue;
}

/** The end of a transaction that may have committed offsets. In the log it is the marker. */
export interface TransactionEnd {
  readonly type: 'TransactionEnd';
  readonly marker: TransactionMarker;
}

/** A classic group between two stored states, with joining members and pending requests. Never in the log. */
export interface GroupProgress {
  readonly type: 'GroupProgress';
  readonly group: ClassicGroup;
}

/** Deadline of a member or, with `groupTimer`, of a phase of the group. Never in the log. */
export interface DeadlineChange {
  readonly type: 'Deadline';
  readonly groupId: string;
  readonly memberId: string;
  readonly at: WallMs | undefined;
}

export type TransientRecord = GroupProgress | DeadlineChange;
export type GroupRecord = StoredRecord | PendingOffsetRecord | TransactionEnd | TransientRecord;

/** Replaces the member id in the deadline of a group phase. No member has an empty id. */
export const groupTimer = '';
