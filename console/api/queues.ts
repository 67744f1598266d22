/** What only share groups have: their backlog, settings and dead letters. */
import { Type } from 'typebox';

import {
  offsetSchema,
  partitionSchema,
  type RecordContent,
  type ShownRange,
  shownRangeSchema,
} from './records.ts';
import { closed, epochMs, int64, part, schema, type Schema } from './schema.ts';
import { type SettingHelp, settingHelpFields } from './topic-changes.ts';

const { Optional } = Type;

export interface QueueBacklog {
  readonly ready: string;
  readonly locked: string;
  readonly waiting: string;
  readonly waitingForBackoff: string;
  readonly waitingForKey: string;
  readonly waitingForDeadLetter: string;
  readonly deadLetterError?: string | undefined;
}

export const backlogSchema: Schema<QueueBacklog> = schema(
  Type.Object(
    {
      ready: int64('Records that a member can get now.'),
      locked: int64('Records that members hold.'),
      waiting: int64('The sum of the next three.'),
      waitingForBackoff: int64('Records that wait for their next delivery.'),
      waitingForKey: int64('Records that wait for an earlier record with their key.'),
      waitingForDeadLetter: int64('Records whose dead letter is not written yet.'),
      deadLetterError: Optional(
        Type.String({ description: 'The reason why dead letters cannot be written.' }),
      ),
    },
    { description: 'The unfinished records of a share group. Only on Caudal.' },
  ),
);

export interface QueueSetting extends SettingHelp {
  readonly name: string;
  readonly value: string;
  readonly isDefault: boolean;
}

export interface QueueSettingList {
  readonly settings: QueueSetting[];
}

export const queueSettingsSchema: Schema<QueueSettingList> = schema(
  Type.Object({
    settings: Type.Array(
      Type.Object({
        name: Type.String(),
        value: Type.String(),
        ...settingHelpFields,
        isDefault: Type.Boolean({ description: 'False if the group has a value of its own.' }),
      }),
    ),
  }),
);

export interface QueueSettingsChange {
  readonly settings: { name: string; value?: string }[];
}

export const queueSettingsChangeSchema: Schema<QueueSettingsChange> = schema(
  Type.Object(
    {
      settings: Type.Array(
        Type.Object(
          {
            name: Type.String(),
            value: Optional(Type.String({ description: 'Without it, the default applies again.' })),
          },
          closed,
        ),
        { minItems: 1, maxItems: 100 },
      ),
    },
    closed,
  ),
);

const textFilter = Optional(
  Type.String({
    minLength: 1,
    maxLength: 1024,
    description: 'The key, the value or a header contains this.',
  }),
);

export interface DeadLetterQuery {
  readonly text?: string;
  readonly sinceMs?: number;
}

export const deadLetterQuerySchema: Schema<DeadLetterQuery> = schema(
  Type.Object(
    {
      text: textFilter,
      sinceMs: Optional(
        Type.Integer({
          minimum: 0,
          maximum: Number.MAX_SAFE_INTEGER,
          description: 'Only those from this time on.',
        }),
      ),
    },
    closed,
  ),
);

export interface LetterSource {
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
}

export interface DeadLetter {
  readonly partition: number;
  readonly offset: string;
  readonly timestampMs: number;
  readonly source?: LetterSource | undefined;
  readonly deliveryCount?: number | undefined;
  readonly reason?: string | undefined;
  readonly sentBackAtMs?: number | undefined;
  readonly key?: Pick<RecordContent, 'text' | 'json' | 'sizeBytes'> | undefined;
  readonly value?: Pick<RecordContent, 'text' | 'json' | 'sizeBytes'> | undefined;
}

const copy = Optional(
  Type.Object(
    { sizeBytes: Type.Integer(), text: Optional(Type.String()), json: Optional(Type.String()) },
    { description: 'The start of the copy, as in a record. Absent if it is null or was not copied.' },
  ),
);

export interface DeadLetterList {
  readonly topic?: string | undefined;
  readonly letters: DeadLetter[];
  readonly count: number;
  readonly sentCount: number;
  readonly hasMore: boolean;
  readonly ranges: ShownRange[];
  readonly gaps: string[];
}

export const deadLetterListSchema: Schema<DeadLetterList> = schema(
  Type.Object({
    topic: Optional(Type.String({ description: 'The dead-letter topic. Absent if the group has none.' })),
    letters: Type.Array(
      Type.Object({
        partition: partitionSchema,
        offset: offsetSchema,
        timestampMs: epochMs('The time at which the group gave the record up.'),
        source: Optional(
          Type.Object(
            { topic: Type.String(), partition: partitionSchema, offset: offsetSchema },
            { description: 'From the headers, which anyone with the right to write the topic can set.' },
          ),
        ),
        deliveryCount: Optional(Type.Integer()),
        reason: Optional(Type.String()),
        sentBackAtMs: Optional(epochMs('The time of its mark, if it was sent back with once.')),
        key: copy,
        value: copy,
      }),
      { description: 'The newest that match.' },
    ),
    count: Type.Integer({ description: 'The number that match.' }),
    sentCount: Type.Integer({ description: 'The number of these that are marked as sent back.' }),
    hasMore: Type.Boolean({
      description: 'True if counting has ended at its limit. Older ones are then not in the ranges.',
    }),
    ranges: Type.Array(part(shownRangeSchema), { description: 'Where the counted ones are.' }),
    gaps: Type.Array(Type.String(), { description: 'The reasons why parts of the topic were not read.' }),
  }),
);

export interface SendBackBody {
  readonly topic: string;
  readonly ranges: readonly ShownRange[];
  readonly text?: string | undefined;
  readonly once?: boolean | undefined;
}

export const sendBackBodySchema: Schema<SendBackBody> = schema(
  Type.Object(
    {
      topic: Type.String({ description: 'The dead-letter topic that the ranges belong to.' }),
      ranges: Type.Array(part(shownRangeSchema), {
        minItems: 1,
        description: 'At most one for each partition.',
      }),
      text: textFilter,
      once: Optional(
        Type.Boolean({
          description:
            'Skips the dead letters that are marked as sent back, and marks the others. A mark is a record in the dead-letter topic.',
        }),
      ),
    },
    closed,
  ),
);

export interface SentBack {
  readonly sent: number;
  readonly skipped: number;
  readonly markProblem?: string | undefined;
  readonly failed: number;
  readonly failures: { partition: number; offset: string; reason: string }[];
  readonly gaps: string[];
}

export const sentBackSchema: Schema<SentBack> = schema(
  Type.Object({
    sent: Type.Integer(),
    skipped: Type.Integer({ description: 'The number that were marked as sent back already.' }),
    markProblem: Optional(Type.String({ description: 'The reason why some that were sent have no mark.' })),
    failed: Type.Integer(),
    failures: Type.Array(
      Type.Object({ partition: partitionSchema, offset: offsetSchema, reason: Type.String() }),
      {
        description: 'The first dead letters that were not sent back.',
      },
    ),
    gaps: Type.Array(Type.String(), { description: 'The reasons why parts of the ranges were not read.' }),
  }),
);
