// Deleted topics that can be undeleted: their list, and the end of their life. The commands that change them are in `admin.ts`.

import { undeletableTopics } from '../core/metadata/feature-records/topic-restores.ts';
import type { TopicImage } from '../core/metadata/topics.ts';
import { DeletedTopicPurger } from '../host/deleted-topic-purger.ts';
import { undeleteMetrics as metrics } from '../observe/tables/undelete-metrics.ts';
import { describeDeletedTopicsRoute } from '../server/api/undelete/describe-deleted-topics.ts';
import type { BrokerContext } from './context.ts';
import type { Part } from './part.ts';
import type { PartitionsPart } from './partitions.ts';

export function undeletePart(context: BrokerContext, { replicas }: PartitionsPart): Part {
  const { ports, metadata, controller, image, node } = context;
  const purger = new DeletedTopicPurger(
    { ports, tasks: context.tasks.child('purger'), metadata, controller, replicas },
    () => node?.quorum?.isHere ?? true,
  );
  const watch = (): void => {
    if (image().topics.deleted.size > 0) purger.watch();
  };
  const add = (sum: number, topic: TopicImage): number => sum + purger.bytesOf(topic);
  return {
    routes: [describeDeletedTopicsRoute(context, replicas.store)],
    onListening: watch,
    onMetadata: watch,
    observe(registry) {
      registry.observe(metrics.topics, () => [[[], undeletableTopics(image()).length]]);
      registry.observe(metrics.bytes, () => [[[], undeletableTopics(image()).reduce(add, 0)]]);
      registry.observe(metrics.purgedForSpace, () => [[[], purger.purgedForSpace]]);
    },
  };
}
