/** The fields with which a preview names the records that its offsets mean. The request that executes the preview repeats them. */
import { Type } from 'typebox';

export interface ShownHistory {
  readonly topicId?: string | undefined;
  readonly leaderEpoch?: number | undefined;
}

export const shownTopicId: Type.TOptional<Type.TString> = Type.Optional(
  Type.String({
    pattern: '^[\\w-]{21}[AQgw]$',
    description:
      'The id of the topic that was shown. If another topic has its name by now, the answer is 409.',
  }),
);

export const shownLeaderEpoch: Type.TOptional<Type.TInteger> = Type.Optional(
  Type.Integer({
    minimum: -1,
    maximum: 2 ** 31 - 1,
    description:
      'The leader epoch of the preview. If the partition has lost records since, the answer is 409.',
  }),
);
