/** Deleting the oldest records of a topic. A preview names the offsets, and the deletion takes exactly these. */
import { Type } from 'typebox';

import {
  offsetSchema,
  type RecordRange,
  type ShownRange,
  partitionSchema,
  rangeFields,
  shownRangeSchema,
} from '../records.ts';
import { closed, part, type Schema, schema } from '../schema.ts';

const { Optional } = Type;

export interface DeletionQuestion {
  partition?: number;
  beforeOffset?: string;
  beforeMs?: number;
}

export const deletionQuestionSchema: Schema<DeletionQuestion> = schema(
  Type.Object(
    {
      partition: Optional(
        Type.Integer({ ...partitionSchema, description: 'The default is all partitions.' }),
      ),
      beforeOffset: Optional(Type.String({ ...offsetSchema, description: 'The first offset that stays.' })),
      beforeMs: Optional(
        Type.Integer({
          minimum: 0,
          maximum: Number.MAX_SAFE_INTEGER,
          description: 'The first record with this timestamp or a later one stays, and all records after it.',
        }),
      ),
    },
    closed,
  ),
);

export interface DeletionPreview {
  topicId: string;
  ranges: ShownRange[];
  unread: (RecordRange & { groupId: string })[];
  hasAllGroups: boolean;
}

export const deletionPreviewSchema: Schema<DeletionPreview> = schema(
  Type.Object({
    topicId: Type.String(),
    ranges: Type.Array(part(shownRangeSchema), { description: 'The offsets to delete, with both ends.' }),
    unread: Type.Array(Type.Object({ ...rangeFields, groupId: Type.String() }), {
      description: 'The parts of the ranges that groups have not read. It has only groups that you may see.',
    }),
    hasAllGroups: Type.Boolean({ description: 'False if a group coordinator did not answer.' }),
  }),
);

export interface RecordDeletion {
  topicId: string;
  ranges: readonly ShownRange[];
}

export const recordDeletionSchema: Schema<RecordDeletion> = schema(
  Type.Object(
    {
      topicId: Type.String({ maxLength: 64, description: 'From the preview.' }),
      ranges: Type.Array(part(shownRangeSchema), { minItems: 1, description: 'From the preview.' }),
    },
    closed,
  ),
);
