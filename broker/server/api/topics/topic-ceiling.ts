// Refuses CreateTopics before topics exhaust the heap. Applications create topics too, and `max.broker.partitions` does not know the memory
// limit. The broker that gets the request judges by its own memory, as if it hosted a replica of each new partition.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  createTopicsApi,
  type CreateTopicsRequest,
  type CreateTopicsResponse,
  createTopicsResponseTopic,
} from '../../../../common/protocol/generated/create-topics.ts';
import type { Budgets } from '../../../budget/budgets.ts';
import { clientOfRequest } from '../../../budget/client-key.ts';
import { partitionsPerRequestMax, partitionsWanted } from '../../../core/config/new-partitions.ts';
import { bytesOfTopic } from '../../../host/metadata/topic-memory.ts';
import type { AnyRoute } from '../../route.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';

const refusal = {
  errorCode: errorCode.POLICY_VIOLATION,
  errorMessage:
    'Topics would take over half of the memory of a broker. Delete and purge some, or raise its memory limit.',
  configs: [],
};

export function withTopicCeiling(
  command: AnyRoute,
  { metadata, configs }: Pick<AdminDependencies, 'metadata' | 'configs'>,
  budgets: Budgets,
): AnyRoute {
  if (command.api !== createTopicsApi) return command;
  const namesWithoutRoom = ({ topics }: CreateTopicsRequest): Set<string> => {
    const image = metadata.image();
    const { numPartitions } = configs.brokerConfig(image);
    const names = new Set<string>();
    // The controller refuses such a request as a whole.
    if (partitionsWanted(topics, numPartitions) > partitionsPerRequestMax) return names;
    let room = budgets.table.limits.memoryBytes / 2 - budgets.topics.used;
    for (const topic of topics) {
      // Many applications create their topics at each start, and expect TOPIC_ALREADY_EXISTS.
      if (image.topics.visibleByName.has(topic.name)) continue;
      const partitions = partitionsWanted([topic], numPartitions);
      const bytes = bytesOfTopic(partitions, partitions);
      if (bytes > room) names.add(topic.name);
      else room -= bytes;
    }
    return names;
  };
  return {
    ...command,
    handle(request: CreateTopicsRequest, context) {
      const names = namesWithoutRoom(request);
      if (names.size === 0) return command.handle(request, context);
      budgets.topics.note('refused', clientOfRequest(context));
      const refused = Array.from(names, (name) => createTopicsResponseTopic({ name, ...refusal }));
      const topics = request.topics.filter(({ name }) => !names.has(name));
      return Promise.resolve(command.handle({ ...request, topics }, context)).then((response) => ({
        ...response,
        topics: [...(response as CreateTopicsResponse).topics, ...refused],
      }));
    },
  };
}
