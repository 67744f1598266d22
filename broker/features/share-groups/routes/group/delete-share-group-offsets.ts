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
    isWrite: false,
    async handle({ groupId, topics }) {
      if (!hasShareGroups(image().features)) return response({ errorCode: errorCode.UNSUPPORTED_VERSION });
      if (groupId === '') return response({ errorCode: errorCode.INVALID_GROUP_ID });
      const { visibleByName } = image().topics;
      const topicIds = new Set(topics.flatMap(({ topicName }) => visibleByName.get(topicName)?.id ?? []));
      const known = await groups.ask(groupId, 'deleteShares', { groupId, topicIds });
      if (known instanceof CoordinatorRefusal) return response({ errorCode: known.errorCode });
      if ('errorCode' in known) return response({ errorCode: known.errorCode, errorMessage: known.message });
      const code = known.size === 0 ? errorCode.NONE : await stateWorker.work(groupId);
      return response({
        responses: topics.map(({ topicName }) => {
          const topicId = visibleByName.get(topicName)?.id;
          if (topicId !== undefined && known.has(topicId))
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
