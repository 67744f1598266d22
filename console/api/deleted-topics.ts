/** Topics that the cluster keeps after their deletion. */
import { Type } from 'typebox';

import { closed, epochMs, int64, schema, type Schema } from './schema.ts';

export interface KeptTopic {
  readonly name: string;
  readonly topicId: string;
  readonly deletedAtMs: number;
  readonly expiresAtMs: number;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly offlinePartitions: number;
  readonly sizeBytes: string;
}

export interface KeptTopics {
  readonly undeleteMs: number;
  readonly topics: KeptTopic[];
}

export const keptTopicsSchema: Schema<KeptTopics> = schema(
  Type.Object({
    undeleteMs: Type.Number({
      description: 'How long a topic that is deleted now is kept. With 0, a deletion is final.',
    }),
    topics: Type.Array(
      Type.Object({
        name: Type.String({ description: 'Its former name. Several deleted topics may have the same one.' }),
        topicId: Type.String(),
        deletedAtMs: epochMs('When it was deleted.'),
        expiresAtMs: epochMs('It is purged then, or earlier if a disk is nearly full.'),
        partitionCount: Type.Integer(),
        replicationFactor: Type.Integer(),
        offlinePartitions: Type.Integer({
          description: 'Partitions that would have no leader after an undelete.',
        }),
        sizeBytes: int64('The size of one replica of each partition, on the brokers that answered.'),
      }),
      { description: 'The newest deletion is first.' },
    ),
  }),
);

export interface KeptTopicParams {
  readonly topicId: string;
}

export const keptTopicParamsSchema: Schema<KeptTopicParams> = schema(
  Type.Object({
    topicId: Type.String({ pattern: '^[\\w-]{21}[AQgw]$', description: 'The id of a deleted topic.' }),
  }),
);

export interface Undeletion {
  readonly name: string;
}

export const undeletionSchema: Schema<Undeletion> = schema(
  Type.Object(
    { name: Type.String({ minLength: 1, maxLength: 249, description: 'Its former name, or a new one.' }) },
    closed,
  ),
);
