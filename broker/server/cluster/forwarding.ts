// Forwards requests of administrators to the active controller, in an Envelope request with the principal and the address of the client.
// The client gets the response when this broker has applied the metadata with the change. So a client that uses only one broker sees its
// own changes.

import type { ControllerChannel } from '../../host/controller/controller-channel.ts';
import { ProposalError } from '../../host/controller/controller-gate.ts';
import type { ActiveController } from '../../host/controller/active-controller.ts';
import type { MetadataArrival } from '../../host/metadata/metadata-arrival.ts';
import { refusalCode } from '../../host/controller/proposal-codes.ts';
import { PeerError } from '../../../common/peer/peer-connection.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { readResponseHeader, writeRequestHeader } from '../../../common/protocol/frame.ts';
import {
  envelopeApi,
  envelopeRequest,
  type EnvelopeResponse,
} from '../../../common/protocol/generated/envelope.ts';
import { peerLimits } from '../../../common/peer/limits.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { AnyRoute } from '../route.ts';
import { addressBytes } from '../../../common/base/host-address.ts';
import { metadataOffsetIn } from './metadata-offset-tag.ts';
import { principalBytes } from './principal-bytes.ts';
import type { RequestContext } from '../request-context.ts';
import { inSlices, neverAbandoned } from '../request-slicer.ts';
import { readInSteps } from '../../../common/protocol/steps/read-in-steps.ts';

/** About 2,000 elements. */
const readStepsAtOnce = 16;

export interface Forwarding {
  readonly active: Pick<ActiveController, 'isHere'>;
  readonly channel: ControllerChannel;
  readonly arrival: MetadataArrival;
}

/** Returns a route that executes requests here if this node is the active controller, and forwards them otherwise. */
export const forwarded = (local: AnyRoute, forwarding: Forwarding): AnyRoute => ({
  ...local,
  handle: (request, context) =>
    forwarding.active.isHere
      ? local.handle(request, context)
      : forward(local, { request, context }, forwarding),
});

export interface ForwardedRequest {
  readonly request: object;
  readonly context: RequestContext;
  /** True for a request that changes nothing. After a failure during an election, it is sent again. */
  readonly isRepeatable?: boolean;
}

/** Returns the response of the active controller, or an error response if it is unknown. */
export async function forward(
  local: AnyRoute,
  { request, context, isRepeatable = false }: ForwardedRequest,
  { channel, arrival }: Forwarding,
): Promise<object | undefined> {
  const { api } = local;
  // A controller does not serve old versions. Each of them is a subset of the first version that Kafka 4 has.
  const version = Math.max(context.apiVersion, api.minVersion);
  const { apiKey, correlationId, clientId } = context;
  const isFlexible = version >= api.flexibleVersion;
  const frame = new Writer();
  writeRequestHeader(frame, { apiKey, apiVersion: version, correlationId, clientId }, isFlexible);
  api.writeRequest(frame, request, version);
  const envelope = envelopeRequest({
    requestData: frame.toBytes(),
    requestPrincipal: principalBytes(context.connection.principal),
    clientHostAddress: addressBytes(context.connection.remoteAddress),
  });
  let response: EnvelopeResponse;
  try {
    const codeOf = (answer: EnvelopeResponse): number => answer.errorCode;
    response = await channel.call(envelopeApi, { request: envelope, codeOf, isRepeatable });
  } catch (error) {
    if (error instanceof ProposalError) return local.failure(request, refusalCode[error.reason], context);
    // The controller may have executed the request. The client decides if it repeats it.
    if (error instanceof PeerError) return local.failure(request, errorCode.NOT_CONTROLLER, context);
    throw error;
  }
  const { responseData, errorCode: code, unknownTags } = response;
  if (responseData === null) return local.failure(request, code, context);
  const metadataOffset = metadataOffsetIn(unknownTags);
  await arrival.until((image) => image.lastContainedOffset >= metadataOffset);
  // A response can have far more elements than its request: CreateTopics returns all settings of each topic.
  const reader = new Reader(responseData, 0, responseData.length, peerLimits.answerElementsMax);
  readResponseHeader(reader, api.key, isFlexible);
  return inSlices(
    neverAbandoned(context),
    readInSteps(reader, () => api.readResponse(reader, version)),
    readStepsAtOnce,
  );
}
