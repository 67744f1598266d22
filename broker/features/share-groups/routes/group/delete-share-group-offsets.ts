// DeleteShareGroupOffsets (key 92, KIP-932), version 0. Deletes the state of a share group without members, for whole topics. If a share
// coordinator is away, the topics get its error, and their deletion ends when it is back.

import { zeroUuid } from '../../../../../common/base/uuid.ts';
import { errorCode } from '../../../../../common/protocol/error-codes.ts';
import {
  deleteShareGroupOffsetsApi,
  deleteShareGroupOffsetsResponse as response,
} from '../../../../../common/protocol/generated/delete-share-group-offsets.ts';
import { hasShareGroups } from '../../../../core/metadata/features.ts';
import { CoordinatorRefusal } from '../../../../host/coordinator/held-answers.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';
import { type ShareGroupDependencies, unknownPartitionMessage } from './share-group-dependencies.ts';
import { deleteShareGroupOffsetsGuard } from '../guards.ts';

export const deleteShareGroupOffsetsRoute = ({
  groups,
  stateWorker,
  image,
}: ShareGroupDependencies): AnyRoute =>
  route(deleteShareGroupOffsetsApi, {
    guard: deleteShareGroupOffsetsGuard,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    async handle({ groupId, topics }) {
      if (!hasShareGroups(image().features)) return response({ errorCode: errorCode.UNSUPPORTED_VERSION });
      if (groupId === '') return response({ errorCode: errorCode.INVALID_GROUP_ID });
      const { visibleByName } = image().topics;
      const topicIds = new Set(topics.flatMap(({ topicName }) => visibleByName.get(topicName)?.id ?? []));
      const topicsWithState = await groups.ask(groupId, 'deleteShares', { groupId, topicIds });
      if (topicsWithState instanceof CoordinatorRefusal)
        return response({ errorCode: topicsWithState.errorCode });
      if ('errorCode' in topicsWithState)
        return response({ errorCode: topicsWithState.errorCode, errorMessage: topicsWithState.message });
      // The group has only noted the deletion. The worker now tries once to carry it out at the share coordinators.
      const code = topicsWithState.size === 0 ? errorCode.NONE : await stateWorker.work(groupId);
      return response({
        responses: topics.map(({ topicName }) => {
          const topicId = visibleByName.get(topicName)?.id;
          if (topicId !== undefined && topicsWithState.has(topicId))
            return { topicName, topicId, errorCode: code, errorMessage: null };
          return {
            topicName,
            topicId: zeroUuid,
            errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION,
            errorMessage:
              topicId === undefined ? unknownPartitionMessage : 'There is no offset information to delete.',
          };
        }),
      });
    },
    failure: (_request, code) => response({ errorCode: code }),
  });
