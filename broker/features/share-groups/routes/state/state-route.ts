// What the five APIs of the share coordinator have in common. Only brokers send them. Each partition has its own error code, and the
// response waits until all results are committed.
//
// Errors: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE (also if the replicas take too long),
// UNKNOWN_TOPIC_OR_PARTITION, and INVALID_REQUEST for a field that is out of range.

import { withCopiedTags } from '../../../../../common/protocol/copied-tags.ts';
import {
  failedResults,
  type StateApiName,
  stateApis,
  type StateRequest,
  type StateResults,
} from '../../state/state-apis.ts';
import type { ShareStateHost } from '../../state/state-host.ts';
import { type AnyRoute, route } from '../../../../server/route.ts';

export type StateDependencies = Pick<ShareStateHost, 'coordinator'>;

export function stateRoute<Name extends StateApiName>(name: Name, host: StateDependencies): AnyRoute {
  return route<StateRequest<Name>, StateResults<Name>>(stateApis[name], {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    // A request has only one group. Those of other groups must not wait for its commit.
    overlaps: true,
    async handle({ groupId, topics: received }) {
      // Tagged fields point into the buffer of the request, which is used again while this handler waits.
      const topics = received.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map((fields) => withCopiedTags(fields)),
      }));
      return (await host.coordinator()).answer(name, { groupId, topics });
    },
    failure: failedResults,
  });
}
