// UnregisterBroker (key 64, KIP-631), version 0. Removes a broker that will not return from the metadata.

import { brokerId } from '../../../../common/base/brand.ts';
import {
  unregisterBrokerApi,
  unregisterBrokerResponse,
} from '../../../../common/protocol/generated/unregister-broker.ts';
import { orRefusal, type AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function unregisterBrokerRoute({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute {
  return route(unregisterBrokerApi, {
    guard: (guards) => guards.clusterChange(({ brokerId }) => `broker ${brokerId}`),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) => {
      const work = controller.propose('unregisterBroker', { brokerId: brokerId(request.brokerId) });
      return orRefusal(
        work.then((error) => unregisterBrokerResponse(error)),
        (code, errorMessage) => unregisterBrokerResponse({ errorCode: code, errorMessage }),
      );
    },
    failure: (_request, code) => unregisterBrokerResponse({ errorCode: code, errorMessage: null }),
  });
}
