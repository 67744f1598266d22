// DescribeGroupRetention (key 1003), version 0. For each partition with a committed offset or share state: the time until unread records
// expire, and the records that have expired unread.

import type { GroupProtection } from '../group-protection.ts';
import {
  describeGroupRetentionApi,
  describeGroupRetentionResponse,
} from '../../../../common/protocol/generated/describe-group-retention.ts';
import { type AnyRoute, route } from '../../../server/route.ts';

export const describeGroupRetentionRoute = (protection: GroupProtection): AnyRoute =>
  route(describeGroupRetentionApi, {
    guard: ({ after, onGroup }) =>
      after(onGroup('Describe'), (response, call) => {
        response.partitions = response.partitions.filter(({ topic }) =>
          call.allows('Describe', 'Topic', topic),
        );
      }),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    async handle({ groupId }) {
      const { watch, dependencies } = protection;
      if (watch.partitionsOf(groupId).length > 0) await watch.refresh([groupId]);
      const refusal = dependencies.groups.refusalOf(groupId);
      if (refusal !== undefined) return describeGroupRetentionResponse({ errorCode: refusal.errorCode });
      const partitions = watch.partitionsOf(groupId).map(({ topic, partition }) => {
        const { expiresInSeconds = -1, lostRecords, losses } = watch.retentionOf(groupId, topic, partition);
        return { topic: topic.name, partition, expiresInSeconds, lostRecords, losses: [...losses] };
      });
      return describeGroupRetentionResponse({ partitions });
    },
    failure: (_, errorCode) => describeGroupRetentionResponse({ errorCode }),
  });
