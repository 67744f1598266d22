/** The fields of a Topic about changes of its number of partitions. */
import { type Field, fields, int32, keyedList, list, optional, set, text, time, word } from '../schema.ts';

export interface FoldSpec {
  readonly drainUntil?: string;
  readonly approvedGroups?: readonly string[];
}

export interface ClosedPartition {
  readonly partition: number;
  readonly emptyAt: string;
}

export interface FoldStatus {
  readonly phase: 'Planned' | 'Fold' | 'Drain' | 'Gone' | 'Undo';
  readonly from: number;
  readonly to: number;
  readonly goneAt?: string;
  readonly closed?: readonly ClosedPartition[];
  readonly groups?: readonly string[];
}

export interface OrderingStatus {
  readonly state: 'Holding' | 'Kept' | 'GivenUp';
  readonly from: number;
  readonly to: number;
  readonly reason?: string;
}

const groupId = text({ description: 'A group id.', maxLength: 255 });
const from = int32({ description: 'The number of partitions before.' });
const to = int32({ description: 'The number of partitions afterwards.' });
const date = (what: string): Field<string> =>
  text({ description: `${what}: a time, soon, or never.`, maxLength: 32 });

export const foldSpec: Field<FoldSpec> = fields<FoldSpec>(
  {
    drainUntil: optional(
      time({
        description:
          'Records that are left in the closed partitions are deleted at this time. It is required if retention is unlimited.',
      }),
    ),
    approvedGroups: optional(
      set(groupId, {
        description: 'A fold begins only if this names each Kafka Streams application that uses the topic.',
        maxItems: 100,
      }),
    ),
  },
  { description: 'Options for a lower number of partitions.' },
);

const closed: Field<ClosedPartition> = fields<ClosedPartition>(
  {
    partition: int32({ description: 'The partition number.', minimum: 0 }),
    emptyAt: date('When its last record expires'),
  },
  { description: 'A partition that closes.' },
);

export const foldStatus: Field<FoldStatus> = fields<FoldStatus>(
  {
    phase: word(['Planned', 'Fold', 'Drain', 'Gone', 'Undo'], {
      description:
        'Fold: the partitions close. Drain: they are only read. Gone and Undo: the brokers wait for producers with old metadata.',
    }),
    from,
    to,
    goneAt: optional(date('When the closed partitions disappear')),
    closed: optional(
      keyedList(closed, {
        description: 'The first 100 closed partitions.',
        maxItems: 100,
        keys: ['partition'],
      }),
    ),
    groups: optional(
      list(groupId, { description: 'The first 100 groups that read the topic.', maxItems: 100 }),
    ),
  },
  { description: 'The planned or running change to fewer partitions.' },
);

export const orderingStatus: Field<OrderingStatus> = fields<OrderingStatus>(
  {
    state: word(['Holding', 'Kept', 'GivenUp'], {
      description:
        'Holding: new records wait for old ones. GivenUp: records of a key may have been reordered.',
    }),
    from,
    to,
    reason: optional(text({ description: 'Why the barrier was given up.', maxLength: 1024 })),
  },
  { description: 'The order barrier of the last change of the partitions with strict ordering.' },
);
