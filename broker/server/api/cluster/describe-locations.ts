// DescribeLocations (key 1120), version 0. Returns the machine and the problems of each broker, and the racks
// and machines whose loss would stop writes. It needs the right Describe on the cluster, and names only topics
// that the client may describe.

import type { StoppingLoss } from '../../../../common/admin-api/stopping-loss.ts';
import {
  describeLocationsApi,
  describeLocationsResponse,
} from '../../../../common/protocol/generated/describe-locations.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';
import type { BrokerProblem } from '../../../../common/admin-api/broker-problem.ts';

export const describeLocationsRoute = (
  { metadata }: Pick<AdminDependencies, 'metadata'>,
  stoppingLosses: () => readonly StoppingLoss[],
  problems: () => BrokerProblem[],
): AnyRoute =>
  route(describeLocationsApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: ({ omitsLosses }, { access }) =>
      describeLocationsResponse({
        brokers: Array.from(metadata.image().brokers.values(), ({ id, machine }) => ({
          brokerId: id,
          machine,
        })),
        tellsProblems: true,
        problems: problems(),
        losses: (omitsLosses ? [] : stoppingLosses()).map(({ kind, topics, ...rest }) => ({
          ...rest,
          isRack: kind === 'rack',
          topics: topics.filter((name) => access?.allows('Describe', 'Topic', name) !== false),
        })),
      }),
    failure: (_request, code) => describeLocationsResponse({ errorCode: code }),
  });
