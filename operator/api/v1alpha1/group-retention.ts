/** The status of a ConsumerGroup in one partition: records that will expire unread, or have. */
import { type Field, fields, int64, list, optional, time } from '../schema.ts';

export interface LossStatus {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly writtenFrom?: string;
  readonly writtenUntil?: string;
}

export interface RetentionStatus {
  readonly expiresInSeconds?: number;
  readonly lostRecords: number;
  readonly losses: readonly LossStatus[];
}

export const lossesShownMax = 3;

const loss: Field<LossStatus> = fields<LossStatus>(
  {
    firstOffset: int64({ description: 'The first lost offset.' }),
    lastOffset: int64({ description: 'The last lost offset.' }),
    writtenFrom: optional(time({ description: 'The records were written from this time on.' })),
    writtenUntil: optional(time({ description: 'The records were written up to this time.' })),
  },
  { description: 'Records that were deleted before the group had committed them.' },
);

export const retentionStatus: Field<RetentionStatus> = fields<RetentionStatus>(
  {
    expiresInSeconds: optional(
      int64({
        description:
          'Time until unread records expire, at the present speed. It is updated when it has halved or doubled.',
      }),
    ),
    lostRecords: int64({ description: 'Offsets that were deleted before the group had committed them.' }),
    losses: list(loss, { description: 'The latest losses.', maxItems: lossesShownMax }),
  },
  { description: 'Omitted while no records are lost, and none are known to be in danger.' },
);
