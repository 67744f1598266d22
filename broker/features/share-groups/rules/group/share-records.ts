// Records of share groups (KIP-932) in `__consumer_offsets`: Kafka's types 10 to 15. All values have version 0.

import {
  shareGroupCurrentMemberAssignmentKeySchema,
  type ShareGroupCurrentMemberAssignmentKey,
} from '../../../../../common/protocol/generated/record/share-group-current-member-assignment-key.ts';
import {
  shareGroupCurrentMemberAssignmentValueSchema,
  type ShareGroupCurrentMemberAssignmentValue,
} from '../../../../../common/protocol/generated/record/share-group-current-member-assignment-value.ts';
import {
  shareGroupMemberMetadataKeySchema,
  type ShareGroupMemberMetadataKey,
} from '../../../../../common/protocol/generated/record/share-group-member-metadata-key.ts';
import {
  shareGroupMemberMetadataValueSchema,
  type ShareGroupMemberMetadataValue,
} from '../../../../../common/protocol/generated/record/share-group-member-metadata-value.ts';
import {
  shareGroupMetadataKeySchema,
  type ShareGroupMetadataKey,
} from '../../../../../common/protocol/generated/record/share-group-metadata-key.ts';
import {
  shareGroupMetadataValueSchema,
  type ShareGroupMetadataValue,
} from '../../../../../common/protocol/generated/record/share-group-metadata-value.ts';
import {
  shareGroupStatePartitionMetadataKeySchema,
  type ShareGroupStatePartitionMetadataKey,
} from '../../../../../common/protocol/generated/record/share-group-state-partition-metadata-key.ts';
import {
  shareGroupStatePartitionMetadataValueSchema,
  type ShareGroupStatePartitionMetadataValue,
} from '../../../../../common/protocol/generated/record/share-group-state-partition-metadata-value.ts';
import {
  shareGroupTargetAssignmentMemberKeySchema,
  type ShareGroupTargetAssignmentMemberKey,
} from '../../../../../common/protocol/generated/record/share-group-target-assignment-member-key.ts';
import {
  shareGroupTargetAssignmentMemberValueSchema,
  type ShareGroupTargetAssignmentMemberValue,
} from '../../../../../common/protocol/generated/record/share-group-target-assignment-member-value.ts';
import {
  shareGroupTargetAssignmentMetadataKeySchema,
  type ShareGroupTargetAssignmentMetadataKey,
} from '../../../../../common/protocol/generated/record/share-group-target-assignment-metadata-key.ts';
import {
  shareGroupTargetAssignmentMetadataValueSchema,
  type ShareGroupTargetAssignmentMetadataValue,
} from '../../../../../common/protocol/generated/record/share-group-target-assignment-metadata-value.ts';
import type { RecordSchemas, Stored } from '../../../../core/group/consumer/consumer-records.ts';

export type ShareRecord =
  | Stored<'ShareGroupMetadata', ShareGroupMetadataKey, ShareGroupMetadataValue>
  | Stored<'ShareGroupMemberMetadata', ShareGroupMemberMetadataKey, ShareGroupMemberMetadataValue>
  | Stored<
      'ShareGroupTargetAssignmentMetadata',
      ShareGroupTargetAssignmentMetadataKey,
      ShareGroupTargetAssignmentMetadataValue
    >
  | Stored<
      'ShareGroupTargetAssignmentMember',
      ShareGroupTargetAssignmentMemberKey,
      ShareGroupTargetAssignmentMemberValue
    >
  | Stored<
      'ShareGroupCurrentMemberAssignment',
      ShareGroupCurrentMemberAssignmentKey,
      ShareGroupCurrentMemberAssignmentValue
    >
  | Stored<
      'ShareGroupStatePartitionMetadata',
      ShareGroupStatePartitionMetadataKey,
      ShareGroupStatePartitionMetadataValue
    >;

export const shareRecordSchemas: Readonly<Record<ShareRecord['type'], RecordSchemas>> = {
  ShareGroupMetadata: { key: shareGroupMetadataKeySchema, value: shareGroupMetadataValueSchema },
  ShareGroupMemberMetadata: {
    key: shareGroupMemberMetadataKeySchema,
    value: shareGroupMemberMetadataValueSchema,
  },
  ShareGroupTargetAssignmentMetadata: {
    key: shareGroupTargetAssignmentMetadataKeySchema,
    value: shareGroupTargetAssignmentMetadataValueSchema,
  },
  ShareGroupTargetAssignmentMember: {
    key: shareGroupTargetAssignmentMemberKeySchema,
    value: shareGroupTargetAssignmentMemberValueSchema,
  },
  ShareGroupCurrentMemberAssignment: {
    key: shareGroupCurrentMemberAssignmentKeySchema,
    value: shareGroupCurrentMemberAssignmentValueSchema,
  },
  ShareGroupStatePartitionMetadata: {
    key: shareGroupStatePartitionMetadataKeySchema,
    value: shareGroupStatePartitionMetadataValueSchema,
  },
};

export function isShareRecord(record: { readonly type: string }): record is ShareRecord {
  return Object.hasOwn(shareRecordSchemas, record.type);
}
