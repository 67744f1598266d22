// UnregisterController (key 94, KIP-1312), version 0. Removes the registration of a controller that will not return from the metadata.

import {
  unregisterControllerApi,
  unregisterControllerResponse,
} from '../../../../common/protocol/generated/unregister-controller.ts';
import { orRefusal, type AdminDependencies } from '../admin-dependencies.ts';
import { route, type AnyRoute } from '../../route.ts';

export function unregisterControllerRoute({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute {
  return route(unregisterControllerApi, {
    guard: (guards) => guards.clusterChange(({ controllerId }) => `controller ${controllerId}`),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) =>
      orRefusal(
        controller
          .propose('unregisterController', request)
          .then((error) => unregisterControllerResponse(error)),
        (code, errorMessage) => unregisterControllerResponse({ errorCode: code, errorMessage }),
      ),
    failure: (_request, code) => unregisterControllerResponse({ errorCode: code }),
  });
}
