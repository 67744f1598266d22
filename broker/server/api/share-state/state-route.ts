// What the five APIs of the share coordinator have in common. Only brokers send them. Each partition has its own error code, and the
// response waits until all results are committed.
//
// Errors: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE (also if the replicas take too long),
// UNKNOWN_TOPIC_OR_PARTITION, and INVALID_REQUEST for a field that is out of range.

import {
  type StateCommand,
  stateFailure,
  type StateOperation,
} from '../../../core/share/state/share-state.ts';
import { stateApis, type StateRequest, type StateResults } from '../../../host/share/state/state-apis.ts';
import type { ShareStateHost } from '../../../host/share/state/state-host.ts';
import { type AnyRoute, route } from '../../route.ts';

export type StateDependencies = Pick<ShareStateHost, 'coordinator'>;

export function stateRoute<Name extends StateOperation>(name: Name, host: StateDependencies): AnyRoute {
  return route<StateRequest<Name>, StateResults<Name>>(stateApis[name], {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    isWrite: false,
    // A request has only one group. Those of other groups must not wait for its commit.
    overlaps: true,
    async handle({ groupId, topics }) {
      const coordinator = await host.coordinator();
      const results = topics.map(async ({ topicId, partitions }) => {
        const answers = partitions.map(async (fields) => {
          const command = { ...fields, groupId, topicId } as StateCommand<Name>;
          return { ...(await coordinator.ask(name, command)), partition: fields.partition };
        });
        return { topicId, partitions: await Promise.all(answers) };
      });
      return { results: await Promise.all(results) };
    },
    failure: ({ topics }, code) => ({
      results: topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => ({ ...stateFailure(code), partition })),
      })),
    }),
  });
}
