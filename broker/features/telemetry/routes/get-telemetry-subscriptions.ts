// GetTelemetrySubscriptions (key 71, KIP-714), version 0. Tells a client which metrics to push, and how often.
//
// - A client without an instance id sends zeros, and gets a new id.
// - A second request within the interval gets THROTTLING_QUOTA_EXCEEDED, unless the subscriptions have changed.

import {
  getTelemetrySubscriptionsApi,
  getTelemetrySubscriptionsResponse,
} from '../../../../common/protocol/generated/get-telemetry-subscriptions.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import { senderOf, telemetryPolicy, type TelemetryRouteDependencies } from './telemetry-route.ts';

export function getTelemetrySubscriptionsRoute({
  telemetry,
  isListed,
}: TelemetryRouteDependencies): AnyRoute {
  return route(getTelemetrySubscriptionsApi, {
    ...telemetryPolicy,
    isListed,
    handle({ clientInstanceId }, context) {
      const sender = senderOf(context);
      if (telemetry.loaded !== undefined) return telemetry.loaded.subscribe(clientInstanceId, sender);
      return telemetry.load().then((loaded) => loaded.subscribe(clientInstanceId, sender));
    },
    failure: (_request, errorCode) => getTelemetrySubscriptionsResponse({ errorCode }),
  });
}
