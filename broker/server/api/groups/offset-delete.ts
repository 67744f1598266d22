// OffsetDelete (key 47, KIP-496), version 0. Deletes committed offsets of topics to which no member is subscribed. Unknown topics
// and partitions get UNKNOWN_TOPIC_OR_PARTITION.

import { CoordinatorRefusal } from '../../../host/coordinator/held-answers.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  offsetDeleteApi,
  offsetDeleteResponse,
  type OffsetDeleteRequest,
  type OffsetDeleteResponse,
} from '../../../../common/protocol/generated/offset-delete.ts';
import { hasPartition, type GroupDependencies } from './group-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function offsetDeleteRoute({ groups, image }: GroupDependencies): AnyRoute {
  return route(offsetDeleteApi, {
    guard: (guards) => guards.offsetDelete,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    async handle(request) {
      const { groupId } = request;
      if (groupId === '') return failure(errorCode.INVALID_GROUP_ID);
      const { visibleByName } = image().topics;
      const isKnown = (name: string, partition: number): boolean =>
        hasPartition(visibleByName.get(name), partition);
      const known = request.topics.filter(({ name }) => visibleByName.has(name));
      const answer = await groups.ask(groupId, 'deleteOffsets', {
        groupId,
        topics: known.map(({ name, partitions }) => ({
          name,
          partitions: partitions
            .map(({ partitionIndex }) => partitionIndex)
            .filter((index) => isKnown(name, index)),
        })),
      });
      if (answer instanceof CoordinatorRefusal) return failure(answer.errorCode);
      if (answer.errorCode !== errorCode.NONE) return failure(answer.errorCode);
      const codes = new Map(known.map(({ name }, at) => [name, answer.topics[at]!]));
      return answerOf(request, (name, partition) =>
        isKnown(name, partition) ? codes.get(name)! : errorCode.UNKNOWN_TOPIC_OR_PARTITION,
      );
    },
    failure: (_request, code) => failure(code),
  });
}

const failure = (code: number): OffsetDeleteResponse => offsetDeleteResponse({ errorCode: code });

function answerOf(
  request: OffsetDeleteRequest,
  codeOf: (name: string, partition: number) => number,
): OffsetDeleteResponse {
  return offsetDeleteResponse({
    topics: request.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: codeOf(name, partitionIndex),
      })),
    })),
  });
}
