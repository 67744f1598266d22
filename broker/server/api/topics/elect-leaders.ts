// ElectLeaders (key 43, KIP-183), versions 0-2. Elects the preferred leaders. With the unclean election type, a
// replica that is not in sync becomes the leader if no other can. This may lose records. A tagged field can designate that replica.
//
// Changes by version: v1 election type (KIP-460) · v2 flexible

import { withCopiedTags } from '../../../../common/protocol/copied-tags.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  electLeadersApi,
  type ElectLeadersRequest,
  electLeadersResponse,
  type ElectLeadersResponse,
} from '../../../../common/protocol/generated/elect-leaders.ts';
import type { RequestContext } from '../../request-context.ts';
import { orRefusal, type AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function electLeadersRoute({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute {
  return route(electLeadersApi, {
    guard: (guards) => guards.electLeaders,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle(request, context) {
      const topicPartitions = request.topicPartitions?.map((topic) => withCopiedTags(topic)) ?? null;
      const elected = controller.propose('electLeaders', { ...request, topicPartitions });
      return orRefusal(elected, (code) => failure(request, code, context));
    },
    failure,
  });
}

/** Version 0 has error codes only for partitions. */
const failure = (
  { topicPartitions }: ElectLeadersRequest,
  code: number,
  { apiVersion }: RequestContext,
): ElectLeadersResponse =>
  electLeadersResponse({
    errorCode: apiVersion === 0 ? errorCode.NONE : code,
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({
        partitionId,
        errorCode: code,
        errorMessage: null,
      })),
    })),
  });
