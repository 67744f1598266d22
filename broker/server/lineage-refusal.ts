// Replaces the route of a request from a node of another lineage. No handler sees such a request.

import { apiKey } from '../../common/protocol/api-keys.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { encodeStamp, type RequestHeader } from '../../common/protocol/frame.ts';
import type { Writer } from '../../common/protocol/writer.ts';
import type { LineageGate } from '../host/metadata/lineage-gate.ts';
import type { AnyRoute } from './route.ts';

/** Returns the route that answers a request with a stamp. */
export type StampCheck = (route: AnyRoute, header: RequestHeader, stamp: string, address: string) => AnyRoute;

/** These change nothing, and come before the other requests of a connection. */
const openKeys: readonly number[] = [apiKey.ApiVersions, apiKey.SaslAuthenticate];

export const stampCheck =
  (gate: LineageGate, servesQuorum: boolean): StampCheck =>
  (route, { apiKey: key, correlationId, clientId }, stamp, address) => {
    if (openKeys.includes(key)) return route;
    const fetchesMetadata = servesQuorum && (key === apiKey.Fetch || key === apiKey.FetchSnapshot);
    const refusal = gate.refusal(stamp, address, fetchesMetadata, clientId);
    if (refusal === undefined) return route;
    const writeResponse = (writer: Writer): void => {
      writer.int32(correlationId);
      writer.raw(encodeStamp(refusal));
    };
    const { repeats: _repeats, ...single } = route;
    return {
      ...single,
      api: { ...route.api, writeResponse },
      isBare: true,
      // Metrics and quotas read this response. It is not sent.
      handle: (request, context) => route.failure(request, errorCode.INCONSISTENT_CLUSTER_ID, context),
    };
  };
