/** Reads request headers for the scripted brokers and the proxies of tests. The real broker does that in broker/server/dispatch.ts. */
import type { RequestHeader } from '../../../common/protocol/frame.ts';
import type { Reader } from '../../../common/protocol/reader.ts';

/** Reads the header. `isFlexible` tells if this version of the API has tagged fields. Throws ProtocolError. */
export function readRequestHeader(
  reader: Reader,
  isFlexible: (key: number, version: number) => boolean,
): RequestHeader {
  const key = reader.int16();
  const apiVersion = reader.int16();
  const correlationId = reader.int32();
  const clientId = reader.stringOrNull();
  if (isFlexible(key, apiVersion)) reader.skipTags();
  return { apiKey: key, apiVersion, correlationId, clientId };
}
