// AlterMirror (key 1090), version 0. Creates, changes or deletes a mirror, or changes the phase of its topics. The response to `promote` and
// `stop` says that they are decided. DescribeMirrors shows their end, and the transactions that they have aborted.
//
// A request passes two handlers: `afterMirrorCheck` on the broker that receives it, and then `alterMirrorRoute` on the active controller.

import { clusterResourceName } from '../../../../common/protocol/acl-codes.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  alterMirrorApi,
  type AlterMirrorRequest,
  alterMirrorResponse,
  type AlterMirrorResponse,
} from '../../../../common/protocol/generated/alter-mirror.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import { orRefusal } from '../../../server/api/admin-dependencies.ts';
import type { MirrorRequestsLoader } from '../driver/mirror-requests.ts';
import { alterMirrorGuard } from './guards.ts';

export const alterMirrorRoute = (mirrorRequests: MirrorRequestsLoader): AnyRoute =>
  route(alterMirrorApi, {
    guard: alterMirrorGuard,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: async (request, { access }) => {
      // A failback also deletes the ACLs that were revoked in the source cluster, but only for a caller who may delete ACLs.
      const mayDeleteAcls = access?.allows('Alter', 'Cluster', clusterResourceName) ?? true;
      const requests = await mirrorRequests();
      // This node is still starting.
      if (requests === undefined) return alterMirrorResponse({ errorCode: errorCode.NOT_CONTROLLER });
      return orRefusal(requests.alter(request, mayDeleteAcls), (code, errorMessage) =>
        alterMirrorResponse({ errorCode: code, errorMessage }),
      );
    },
    failure: (_, code) => alterMirrorResponse({ errorCode: code }),
  });

/**
 * Wraps `command`, the route that passes AlterMirror to the active controller. The broker first checks the settings of the request,
 * and tries the source cluster. The check either answers the request itself, or adds its warnings to the response.
 */
export const afterMirrorCheck = (command: AnyRoute, mirrorRequests: MirrorRequestsLoader): AnyRoute => ({
  ...command,
  handle: async (request, context) => {
    const requests = await mirrorRequests();
    const check = (await requests?.check(request as AlterMirrorRequest)) ?? { warnings: [] };
    if ('response' in check) return check.response;
    const response = (await command.handle(request, context)) as AlterMirrorResponse;
    return { ...response, warnings: [...response.warnings, ...check.warnings] };
  },
});
