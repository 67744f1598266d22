// DescribeNode (key 1000), version 0. Returns the identity and state of this node to new nodes. It is served on the controller's listener,
// even before there is a cluster.

import type { Formation } from '../../host/formation/formation.ts';
import { encodeStatus } from '../../host/formation/formation-wire.ts';
import { describeNodeApi, describeNodeResponse } from '../../../common/protocol/generated/describe-node.ts';
import { type AnyRoute, route } from '../route.ts';

export const formationRoute = (formation: Formation): AnyRoute =>
  route(describeNodeApi, {
    guard: 'betweenNodes',
    quota: { kind: 'betweenNodes' },
    cost: { kind: 'urgent' },
    handle: () => encodeStatus(formation.status()),
    failure: (_, errorCode) => describeNodeResponse({ errorCode }),
  });
