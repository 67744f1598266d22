/** Turns the fields that a request repeats from its preview into the form that brokers check. A missing field is not checked. */
import type { TopicId } from '../../../common/base/brand.ts';
import { zeroUuid } from '../../../common/base/uuid.ts';
import type { ShownTopic } from '../../../common/protocol/history/shown-topics.ts';
import type { ShownHistory } from '../../api/writing/shown-history.ts';

export const shownTopicOf = (
  topic: string,
  topicId: string | undefined,
  places: readonly (ShownHistory & { readonly partition: number })[],
): ShownTopic => ({
  topic,
  topicId: (topicId as TopicId | undefined) ?? zeroUuid,
  partitions: places.map(({ partition, leaderEpoch = -1 }) => ({ partition, leaderEpoch })),
});
