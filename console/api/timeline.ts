/** The timeline of a topic: its offsets by time, and where groups read. */
import { Type } from 'typebox';

import { type Gap, gapsSchema } from './sampled.ts';
import { closed, epochMs, epochMsInput, int64, part, schema, type Schema } from './schema.ts';
import { readerFields, type TopicReader } from './topics.ts';

export interface TimelineQuery {
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly spanMs?: number;
  readonly firstPartition?: number;
  readonly partitionLimit?: number;
  readonly group?: string;
}

export const timelineQuerySchema: Schema<TimelineQuery> = schema(
  Type.Object(
    {
      fromMs: Type.Optional(epochMsInput('By default, the range begins before the oldest record.')),
      toMs: Type.Optional(epochMsInput('By default, now.')),
      spanMs: Type.Optional(
        Type.Integer({
          minimum: 1,
          maximum: 8.64e15,
          description: 'The length of the range, without fromMs.',
        }),
      ),
      firstPartition: Type.Optional(Type.Integer({ minimum: 0, description: 'By default, 0.' })),
      partitionLimit: Type.Optional(
        Type.Integer({ minimum: 1, maximum: 100, description: 'By default, 32.' }),
      ),
      group: Type.Optional(Type.String({ description: 'Only this group. By default, the 6 that lag most.' })),
    },
    closed,
  ),
);

export interface TimelineBand {
  readonly partition: number;
  readonly offsets: string[];
  readonly startOffset?: string;
  readonly endOffset?: string;
  readonly localStartOffset?: string;
  readonly uploadedOffset?: string;
  readonly oldestMs?: number;
  readonly newestMs?: number;
}

const band = Type.Object({
  partition: Type.Integer(),
  offsets: Type.Array(int64('The first offset with this timestamp or a later one, or else the end offset.'), {
    description:
      'One for each time `fromMs + i * stepMs`, up to the first one from `toMs` on. They never fall: a record with an earlier timestamp than one before it counts at the later time. Empty if the leader did not answer.',
  }),
  startOffset: Type.Optional(int64('The first offset that is kept.')),
  endOffset: Type.Optional(int64('The offset after the last readable one.')),
  localStartOffset: Type.Optional(
    int64('In a tiered topic, the records below it are only in the bucket. Their times are estimates.'),
  ),
  uploadedOffset: Type.Optional(
    int64('The records from here on are only on the disks. Missing until the leader has listed its objects.'),
  ),
  oldestMs: Type.Optional(epochMs('The timestamp of the first record.')),
  newestMs: Type.Optional(epochMs('The highest timestamp.')),
});

export interface TimelinePosition {
  readonly partition: number;
  readonly offset: string;
  readonly timeMs?: number;
}

export interface TimelineGroup extends TopicReader {
  readonly positions: TimelinePosition[];
  readonly expiresAtMs?: number;
  readonly expiredOffsets: string;
}

const group = Type.Object({
  ...readerFields,
  positions: Type.Array(
    Type.Object({
      partition: Type.Integer(),
      offset: int64('The committed offset.'),
      timeMs: Type.Optional(
        epochMs('Where this offset is on the time axis. It may be an estimate, or outside the range.'),
      ),
    }),
    { description: 'In the partitions of this response.' },
  ),
  expiresAtMs: Type.Optional(
    epochMs('At its present speed, retention may delete unread records from this time on.'),
  ),
  expiredOffsets: int64(
    'Offsets between its committed offsets and the start offsets: deleted, but not read.',
  ),
});

export interface Timeline {
  readonly nowMs: number;
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepMs: number;
  readonly retentionEdgeMs?: number;
  readonly gaps: readonly Gap[];
  readonly partitions: TimelineBand[];
  readonly groups: TimelineGroup[];
}

export const timelineSchema: Schema<Timeline> = schema(
  Type.Object({
    nowMs: epochMs('The clock of the console.'),
    fromMs: epochMs('The start of the range, rounded down to a step.'),
    toMs: epochMs('The end of the range.'),
    stepMs: Type.Integer({ description: 'A round duration that gives at most 150 steps.' }),
    retentionEdgeMs: Type.Optional(epochMs('Older records may be deleted at any moment.')),
    gaps: part(gapsSchema),
    partitions: Type.Array(band),
    groups: Type.Array(group, { description: 'The group that lags most is first.' }),
  }),
);
