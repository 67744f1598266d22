// DescribeMirrors (key 1091), version 0. The active controller surveys the brokers, and returns the state of mirrors: lag, problems and the
// blockers of a promotion. A name without a mirror is left out.

import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeMirrorsApi,
  describeMirrorsResponse,
} from '../../../../common/protocol/generated/describe-mirrors.ts';
import { mirrorVersion } from '../../../core/metadata/features.ts';
import { mirrorsIn } from '../../../core/metadata/feature-records/mirrors.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import type { AdminDependencies } from '../../../server/api/admin-dependencies.ts';
import type { MirrorRequestsLoader } from '../driver/mirror-requests.ts';

export const describeMirrorsRoute = (mirrorRequests: MirrorRequestsLoader): AnyRoute =>
  route(describeMirrorsApi, {
    guard: (guards) => guards.onCluster('DescribeConfigs'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: async (request) =>
      (await mirrorRequests())?.describe(request) ??
      describeMirrorsResponse({ errorCode: errorCode.NOT_CONTROLLER }),
    failure: (_, code) => describeMirrorsResponse({ errorCode: code }),
  });

/**
 * Wraps `command`, the route that passes the request to the active controller. Without a mirror, the broker answers by itself. So no node
 * loads the code of mirrors, and the active controller need not know this API.
 */
export const unlessNoMirror = (
  command: AnyRoute,
  { metadata }: Pick<AdminDependencies, 'metadata'>,
): AnyRoute => ({
  ...command,
  handle: (request, context) => {
    const image = metadata.image();
    const hasMirror = image.features.has(mirrorVersion) && mirrorsIn(image).length > 0;
    return hasMirror ? command.handle(request, context) : describeMirrorsResponse({});
  },
});
