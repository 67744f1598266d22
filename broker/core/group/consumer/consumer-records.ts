// Records of consumer groups (KIP-848) in `__consumer_offsets`, in Kafka's formats. The version of the key is the record type. All
// values have version 0.

import type { RecordSchema } from '../../../../common/protocol/schema.ts';
import {
  consumerGroupCurrentMemberAssignmentKeySchema,
  type ConsumerGroupCurrentMemberAssignmentKey,
} from '../../../../common/protocol/generated/record/consumer-group-current-member-assignment-key.ts';
import {
  consumerGroupCurrentMemberAssignmentValueSchema,
  type ConsumerGroupCurrentMemberAssignmentValue,
} from '../../../../common/protocol/generated/record/consumer-group-current-member-assignment-value.ts';
import {
  consumerGroupMemberMetadataKeySchema,
  type ConsumerGroupMemberMetadataKey,
} from '../../../../common/protocol/generated/record/consumer-group-member-metadata-key.ts';
import {
  consumerGroupMemberMetadataValueSchema,
  type ConsumerGroupMemberMetadataValue,
} from '../../../../common/protocol/generated/record/consumer-group-member-metadata-value.ts';
import {
  consumerGroupMetadataKeySchema,
  type ConsumerGroupMetadataKey,
} from '../../../../common/protocol/generated/record/consumer-group-metadata-key.ts';
import {
  consumerGroupMetadataValueSchema,
  type ConsumerGroupMetadataValue,
} from '../../../../common/protocol/generated/record/consumer-group-metadata-value.ts';
import {
  consumerGroupPartitionMetadataKeySchema,
  type ConsumerGroupPartitionMetadataKey,
} from '../../../../common/protocol/generated/record/consumer-group-partition-metadata-key.ts';
import {
  consumerGroupPartitionMetadataValueSchema,
  type ConsumerGroupPartitionMetadataValue,
} from '../../../../common/protocol/generated/record/consumer-group-partition-metadata-value.ts';
import {
  consumerGroupRegularExpressionKeySchema,
  type ConsumerGroupRegularExpressionKey,
} from '../../../../common/protocol/generated/record/consumer-group-regular-expression-key.ts';
import {
  consumerGroupRegularExpressionValueSchema,
  type ConsumerGroupRegularExpressionValue,
} from '../../../../common/protocol/generated/record/consumer-group-regular-expression-value.ts';
import {
  consumerGroupTargetAssignmentMemberKeySchema,
  type ConsumerGroupTargetAssignmentMemberKey,
} from '../../../../common/protocol/generated/record/consumer-group-target-assignment-member-key.ts';
import {
  consumerGroupTargetAssignmentMemberValueSchema,
  type ConsumerGroupTargetAssignmentMemberValue,
} from '../../../../common/protocol/generated/record/consumer-group-target-assignment-member-value.ts';
import {
  consumerGroupTargetAssignmentMetadataKeySchema,
  type ConsumerGroupTargetAssignmentMetadataKey,
} from '../../../../common/protocol/generated/record/consumer-group-target-assignment-metadata-key.ts';
import {
  consumerGroupTargetAssignmentMetadataValueSchema,
  type ConsumerGroupTargetAssignmentMetadataValue,
} from '../../../../common/protocol/generated/record/consumer-group-target-assignment-metadata-value.ts';

export interface Stored<Type extends string, Key, Value> {
  readonly type: Type;
  readonly key: Key;
  /** Null: a tombstone. */
  readonly value: Value | null;
}

export type ConsumerRecord =
  | Stored<'ConsumerGroupMetadata', ConsumerGroupMetadataKey, ConsumerGroupMetadataValue>
  // Written only by older brokers. Its content is ignored, and it is deleted with its group.
  | Stored<
      'ConsumerGroupPartitionMetadata',
      ConsumerGroupPartitionMetadataKey,
      ConsumerGroupPartitionMetadataValue
    >
  | Stored<'ConsumerGroupMemberMetadata', ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue>
  | Stored<
      'ConsumerGroupTargetAssignmentMetadata',
      ConsumerGroupTargetAssignmentMetadataKey,
      ConsumerGroupTargetAssignmentMetadataValue
    >
  | Stored<
      'ConsumerGroupTargetAssignmentMember',
      ConsumerGroupTargetAssignmentMemberKey,
      ConsumerGroupTargetAssignmentMemberValue
    >
  | Stored<
      'ConsumerGroupCurrentMemberAssignment',
      ConsumerGroupCurrentMemberAssignmentKey,
      ConsumerGroupCurrentMemberAssignmentValue
    >
  | Stored<
      'ConsumerGroupRegularExpression',
      ConsumerGroupRegularExpressionKey,
      ConsumerGroupRegularExpressionValue
    >;

export type ConsumerRecordType = ConsumerRecord['type'];

export interface RecordSchemas {
  readonly key: RecordSchema<object>;
  readonly value: RecordSchema<object>;
}

const schemas = {
  ConsumerGroupMetadata: { key: consumerGroupMetadataKeySchema, value: consumerGroupMetadataValueSchema },
  ConsumerGroupPartitionMetadata: {
    key: consumerGroupPartitionMetadataKeySchema,
    value: consumerGroupPartitionMetadataValueSchema,
  },
  ConsumerGroupMemberMetadata: {
    key: consumerGroupMemberMetadataKeySchema,
    value: consumerGroupMemberMetadataValueSchema,
  },
  ConsumerGroupTargetAssignmentMetadata: {
    key: consumerGroupTargetAssignmentMetadataKeySchema,
    value: consumerGroupTargetAssignmentMetadataValueSchema,
  },
  ConsumerGroupTargetAssignmentMember: {
    key: consumerGroupTargetAssignmentMemberKeySchema,
    value: consumerGroupTargetAssignmentMemberValueSchema,
  },
  ConsumerGroupCurrentMemberAssignment: {
    key: consumerGroupCurrentMemberAssignmentKeySchema,
    value: consumerGroupCurrentMemberAssignmentValueSchema,
  },
  ConsumerGroupRegularExpression: {
    key: consumerGroupRegularExpressionKeySchema,
    value: consumerGroupRegularExpressionValueSchema,
  },
} as const satisfies Record<ConsumerRecordType, { key: unknown; value: unknown }>;

// `RecordSchema<object>` is safe here: each schema gets only values that it has read itself, or records of its own type.
export const consumerRecordSchemas: Readonly<Record<ConsumerRecordType, RecordSchemas>> = schemas;

export function isConsumerRecord(record: { readonly type: string }): record is ConsumerRecord {
  return Object.hasOwn(consumerRecordSchemas, record.type);
}
