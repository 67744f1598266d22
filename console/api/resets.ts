/** A reset of a group has two steps: a preview finds the offsets, and a second request commits exactly these. */
import { Type } from 'typebox';

import { closed, epochMs, int64, schema, type Schema } from './schema.ts';
import { type ShownHistory, shownLeaderEpoch, shownTopicId } from './writing/shown-history.ts';

export type ResetKind = 'earliest' | 'latest' | 'time' | 'offset' | 'shift';

export interface ResetQuery {
  readonly to: ResetKind;
  readonly timeMs?: number;
  readonly offset?: string;
  readonly shift?: string;
  readonly topics?: string;
  readonly partitions?: string;
  readonly allowOutOfRange?: boolean;
}

export const resetQuerySchema: Schema<ResetQuery> = schema(
  Type.Object(
    {
      to: Type.Enum(['earliest', 'latest', 'time', 'offset', 'shift'], { description: 'The new position.' }),
      timeMs: Type.Optional({
        ...epochMs('With `time`: the first record from this time on, or else the end.'),
        minimum: 0,
        maximum: Number.MAX_SAFE_INTEGER,
      } as Type.TInteger),
      offset: Type.Optional(int64('With `offset`: the same offset for all chosen partitions.')),
      shift: Type.Optional(int64('With `shift`: it is added to each committed offset. It may be negative.')),
      topics: Type.Optional(
        Type.String({ minLength: 1, description: 'With commas. Default: the topics that the group reads.' }),
      ),
      partitions: Type.Optional(
        Type.String({ pattern: '^\\d{1,9}(,\\d{1,9})*$', description: 'With commas. Default: all.' }),
      ),
      allowOutOfRange: Type.Optional(
        Type.Boolean({ description: 'By default, an offset outside of the log becomes its nearest end.' }),
      ),
    },
    closed,
  ),
);

export interface PreviewedOffset extends ShownHistory {
  readonly topic: string;
  readonly partition: number;
  readonly committedOffset?: string | undefined;
  readonly offset: string;
  readonly requestedOffset?: string | undefined;
  readonly startOffset: string;
  readonly endOffset: string;
}

export interface ResetPreview {
  readonly offsets: PreviewedOffset[];
}

const place = {
  topic: Type.String({ maxLength: 249 }),
  partition: Type.Integer({ minimum: 0, maximum: 2 ** 31 - 1 }),
  topicId: shownTopicId,
  leaderEpoch: shownLeaderEpoch,
};

export const resetPreviewSchema: Schema<ResetPreview> = schema(
  Type.Object({
    offsets: Type.Array(
      Type.Object({
        ...place,
        committedOffset: Type.Optional(int64('The present offset of the group.')),
        offset: int64('The offset after the reset.'),
        requestedOffset: Type.Optional(int64('Only if it differs from `offset`: it is outside of the log.')),
        startOffset: int64('The first offset of the log.'),
        endOffset: int64('The high watermark.'),
      }),
      { description: 'A shift leaves out the partitions without a committed offset.' },
    ),
  }),
);

export interface OffsetsChange {
  readonly offsets: (ShownHistory & { topic: string; partition: number; offset: string })[];
  readonly fenceMembers?: boolean;
}

const newOffset = Type.Object({ ...place, offset: int64('The next offset that the group reads.') }, closed);

export const offsetsChangeSchema: Schema<OffsetsChange> = schema(
  Type.Object(
    {
      offsets: Type.Array(newOffset, { minItems: 1 }),
      fenceMembers: Type.Optional(
        Type.Boolean({
          description:
            'On Caudal, the members join again and continue at the new offsets. Offsets outside of a log become its nearest end. Otherwise, a group with members gets 409.',
        }),
      ),
    },
    closed,
  ),
);

export interface ChangedOffsets {
  readonly offsets: OffsetsChange['offsets'];
  readonly fencedMembers: number;
}

export const changedOffsetsSchema: Schema<ChangedOffsets> = schema(
  Type.Object({
    offsets: Type.Array(newOffset, { description: 'As they were committed.' }),
    fencedMembers: Type.Integer({ description: 'The members that must join again.' }),
  }),
);
