// DescribeTopicReaders (key 1010), version 0. The groups that read a topic, with their offsets. Tools ask any broker, which asks all
// coordinators. If one is not available, the error is COORDINATOR_NOT_AVAILABLE.

import { describeTopicReaders } from '../reader-lookup.ts';
import type { GroupProtection } from '../group-protection.ts';
import {
  describeTopicReadersApi,
  describeTopicReadersResponse,
} from '../../../../common/protocol/generated/describe-topic-readers.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const describeTopicReadersRoute = (protection: GroupProtection): AnyRoute =>
  route(describeTopicReadersApi, {
    // Brokers ask each other for all groups of a topic. Tools get those that they may describe.
    guard:
      ({ denial, edited }) =>
      (request, call) => {
        if (call.allows('ClusterAction', 'Cluster')) return call.pass(request);
        const code = denial(call, 'Describe', 'Topic', request.topic);
        if (code !== undefined) return call.refuse(request, code);
        return edited(call.pass(request), (response) => {
          response.groups = response.groups.filter(({ groupId }) =>
            call.allows('Describe', 'Group', groupId),
          );
        });
      },
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) => describeTopicReaders(protection.dependencies, request),
    failure: (_, errorCode) => describeTopicReadersResponse({ errorCode }),
  });
