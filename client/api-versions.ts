/**
 * Version negotiation. The client sends ApiVersions in its newest version. A broker that does not support this version returns
 * UNSUPPORTED_VERSION in version 0 of the response, with the versions that it supports. Then the client sends the request again.
 */
import { errorCode } from '../common/protocol/error-codes.ts';
import {
  type ApiVersionsResponse,
  apiVersionsApi,
  readApiVersionsResponse,
} from '../common/protocol/generated/api-versions.ts';
import { Reader } from '../common/protocol/reader.ts';
import type { ApiDescription } from '../common/protocol/schema.ts';

export interface VersionRange {
  readonly min: number;
  readonly max: number;
}

/** Versions that a broker supports, by API key. */
export type ServedVersions = ReadonlyMap<number, VersionRange>;

/** Returns the newest version that client and broker support, at most `limit`. Undefined if there is none. */
export function commonVersion(
  api: ApiDescription,
  served: ServedVersions,
  limit: number = api.stableVersion,
): number | undefined {
  const range = served.get(api.key);
  if (range === undefined) return undefined;
  const newest = Math.min(range.max, api.stableVersion, limit);
  return newest >= Math.max(range.min, api.minVersion) ? newest : undefined;
}

export const servedVersions = (response: ApiVersionsResponse): ServedVersions =>
  new Map(
    response.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [
      apiKey,
      { min: minVersion, max: maxVersion },
    ]),
  );

/** Reads a response to ApiVersions. With the error UNSUPPORTED_VERSION, it always has version 0. */
export function readApiVersionsAnswer(body: Reader, version: number): ApiVersionsResponse {
  const code = new Reader(body.bytes, body.position, body.limit).int16();
  return readApiVersionsResponse(body, code === errorCode.UNSUPPORTED_VERSION ? 0 : version);
}

/** Returns the version for the next attempt after `response` rejected version `asked`. Undefined if there is no older version. */
export function olderVersion(response: ApiVersionsResponse, asked: number): number | undefined {
  const range = servedVersions(response).get(apiVersionsApi.key);
  const version = Math.min(range?.max ?? 0, asked - 1);
  return version >= apiVersionsApi.minVersion ? version : undefined;
}
