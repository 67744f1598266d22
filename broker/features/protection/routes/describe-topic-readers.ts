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
    guard: (guards) => guards.describeTopicReaders,
    quota: { kind: 'request' },
    isWrite: false,
    handle: (request) => describeTopicReaders(protection.dependencies, request),
    failure: (_, errorCode) => describeTopicReadersResponse({ errorCode }),
  });
