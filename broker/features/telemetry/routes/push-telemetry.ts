// PushTelemetry (key 72, KIP-714), version 0. Takes the metrics of a client. The errors, in the order of their checks:
//
//   INVALID_REQUEST                a reserved instance id, or a push after the client's last one
//   THROTTLING_QUOTA_EXCEEDED      a second push within the interval, or too many large pushes at once
//   UNKNOWN_SUBSCRIPTION_ID        the subscriptions have changed; the client asks again
//   UNSUPPORTED_COMPRESSION_TYPE
//   TELEMETRY_TOO_LARGE            more than `telemetry.max.bytes`, before or after decompression
//   INVALID_RECORD                 a damaged payload

import { errorCode, type ErrorName } from '../../../../common/protocol/error-codes.ts';
import {
  pushTelemetryApi,
  pushTelemetryResponse,
  type PushTelemetryResponse,
} from '../../../../common/protocol/generated/push-telemetry.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import { senderOf, telemetryPolicy, type TelemetryRouteDependencies } from './telemetry-route.ts';

const responseOf = (error: ErrorName): PushTelemetryResponse =>
  pushTelemetryResponse({ errorCode: errorCode[error] });

export function pushTelemetryRoute({ telemetry, isListed }: TelemetryRouteDependencies): AnyRoute {
  return route(pushTelemetryApi, {
    ...telemetryPolicy,
    isListed,
    // librdkafka closes only after the response to its last push.
    isClosing: ({ terminating }) => terminating,
    handle(request, context) {
      const sender = senderOf(context);
      if (telemetry.loaded === undefined)
        return telemetry
          .load()
          .then((loaded) => loaded.push(request, sender))
          .then(responseOf);
      const result = telemetry.loaded.push(request, sender);
      return typeof result === 'string' ? responseOf(result) : result.then(responseOf);
    },
    failure: (_request, code) => pushTelemetryResponse({ errorCode: code }),
  });
}
