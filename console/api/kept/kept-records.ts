/** Kept records: those that have left their logs unasked. */
import { Type } from 'typebox';

import { closed, count, epochMs, flag, int64, schema, type Schema, text } from '../schema.ts';

export interface KeptPlaceGap {
  readonly place: string;
  readonly problem: string;
}

export interface KeptOffsets {
  readonly partition: number;
  readonly firstOffset: string;
  readonly lastOffset: string;
  readonly firstTimestampMs?: number;
  readonly maxTimestampMs?: number;
  readonly reason: string;
  readonly expiresAtMs: number;
  readonly sizeBytes: string;
  readonly brokerIds: number[];
  readonly isInBucket: boolean;
}

export interface TopicKeptRecords {
  readonly name: string;
  readonly topicId: string;
  readonly fingerprint: string;
  readonly ranges: KeptOffsets[];
}

export interface KeptRecordList {
  readonly keepMs: number;
  readonly gaps: KeptPlaceGap[];
  readonly topics: TopicKeptRecords[];
}

const gaps = (description: string): Type.TUnsafe<KeptPlaceGap[]> =>
  Type.Unsafe<KeptPlaceGap[]>(
    Type.Array(Type.Object({ place: text('Such as `broker 2`, or `bucket`.'), problem: Type.String() }), {
      description,
    }),
  );

export const keptRecordListSchema: Schema<KeptRecordList> = schema(
  Type.Object({
    keepMs: Type.Number({ description: 'How long records are kept that leave a log now.' }),
    gaps: gaps('The places that could not be searched. The list is complete only without any.'),
    topics: Type.Array(
      Type.Object({
        name: text('Its present name, or its last one. Several topics may have had the same.'),
        topicId: Type.String(),
        fingerprint: text(
          'Changes with the kept records of this topic. A request that writes must repeat it.',
        ),
        ranges: Type.Array(
          Type.Object({
            partition: Type.Integer(),
            firstOffset: int64('The first kept offset.'),
            lastOffset: int64('The last kept offset.'),
            firstTimestampMs: Type.Optional(epochMs('The time of the first record.')),
            maxTimestampMs: Type.Optional(epochMs('The newest time of a record.')),
            reason: text('Why the records have left the log.'),
            expiresAtMs: epochMs('The first copy is destroyed then, or earlier if its disk is nearly full.'),
            sizeBytes: int64('Of all copies together.'),
            brokerIds: Type.Array(Type.Integer(), { description: 'The brokers whose disks have records.' }),
            isInBucket: Type.Boolean(),
          }),
        ),
      }),
    ),
  }),
);

export interface KeptTopicQuery {
  readonly topic?: string;
}

export const keptTopicQuerySchema: Schema<KeptTopicQuery> = schema(
  Type.Object({ topic: Type.Optional(Type.String({ minLength: 1, maxLength: 249 })) }, closed),
);

export interface KeptHint {
  readonly topics: string[];
  readonly expiresAtMs?: number;
}

export const keptHintSchema: Schema<KeptHint> = schema(
  Type.Object({
    topics: Type.Array(Type.String(), { description: 'The names of the topics with such records.' }),
    expiresAtMs: Type.Optional(epochMs('The earliest deadline.')),
  }),
);

const topicId = Type.String({ pattern: '^[\\w-]{22}$', description: 'As in listKeptRecords.' });
const fingerprint = Type.String({
  maxLength: 64,
  description: 'As in listKeptRecords. Another one gets 409.',
});
const includeUndecided = Type.Optional(
  flag('Includes the records of transactions whose outcome is unknown.'),
);

export interface KeptChoice {
  readonly topicId: string;
  readonly includeUndecided?: boolean;
}

export const keptChoiceSchema: Schema<KeptChoice> = schema(
  Type.Object({ topicId, includeUndecided }, closed),
);

export interface KeptCountQuery {
  readonly topicId: string;
  readonly toProduce?: boolean;
}

export const keptCountQuerySchema: Schema<KeptCountQuery> = schema(
  Type.Object(
    {
      topicId,
      toProduce: Type.Optional(flag('Leaves out the records that produceKeptRecords leaves out by default.')),
    },
    closed,
  ),
);

export interface KeptRecordCount {
  readonly committed: number;
  readonly aborted: number;
  readonly undecided: number;
  readonly gaps: KeptPlaceGap[];
}

export const keptRecordCountSchema: Schema<KeptRecordCount> = schema(
  Type.Object({
    committed: count('Records of committed transactions, and those without a transaction.'),
    aborted: count('Records of aborted transactions.'),
    undecided: count('Records of transactions whose marker their log did not have.'),
    gaps: gaps('What could not be read.'),
  }),
);

export interface KeptProduceBody extends KeptChoice {
  readonly fingerprint: string;
  readonly all?: boolean;
}

export const keptProduceBodySchema: Schema<KeptProduceBody> = schema(
  Type.Object(
    {
      topicId,
      fingerprint,
      includeUndecided,
      all: Type.Optional(flag('Takes all reasons, and replaces newer values and tombstones.')),
    },
    closed,
  ),
);

export interface KeptProduced {
  readonly produced: number;
  readonly gaps: KeptPlaceGap[];
  readonly failure?: string;
}

export const keptProducedSchema: Schema<KeptProduced> = schema(
  Type.Object({
    produced: count('The acknowledged records.'),
    gaps: gaps('What could not be read.'),
    failure: Type.Optional(text('The error that has stopped the producer.')),
  }),
);

export interface KeptDestroyBody {
  readonly topicId: string;
  readonly fingerprint: string;
}

export const keptDestroyBodySchema: Schema<KeptDestroyBody> = schema(
  Type.Object({ topicId, fingerprint }, closed),
);

export interface KeptDestroyed {
  readonly gaps: KeptPlaceGap[];
}

export const keptDestroyedSchema: Schema<KeptDestroyed> = schema(
  Type.Object({ gaps: gaps('The places that may still keep records of the topic.') }),
);
