/** An in-memory connection of the endpoint, with requests whose responses the test controls. */
import { fetchApi, fetchRequest, fetchResponse } from '../../../common/protocol/generated/fetch.ts';
import {
  metadataApi,
  metadataRequest,
  metadataResponse,
} from '../../../common/protocol/generated/metadata.ts';
import {
  produceApi,
  produceRequest,
  produceResponse,
  type ProduceRequest,
} from '../../../common/protocol/generated/produce.ts';
import { encodeRequest, Endpoint, type EndpointOptions } from './endpoint.ts';
import { route, type AnyRoute } from '../../../broker/server/route.ts';
import type { RequestContext } from '../../../broker/server/request-context.ts';
import { plainPolicy, producePolicy } from '../route-policies.ts';

export interface Started {
  readonly name: string;
  readonly context: RequestContext;
  readonly answer: (value?: object) => void;
  readonly fail: (error: Error) => void;
}

export interface Handlers {
  readonly started: Started[];
  readonly routes: AnyRoute[];
}

/** Metadata responds immediately. Produce and Fetch respond when the test calls `answer` or `fail`. */
export function handlers(): Handlers {
  const started: Started[] = [];
  const later = <R extends object>(
    name: string,
    context: RequestContext,
    standard: R,
  ): Promise<R | undefined> => {
    const { promise, resolve, reject } = Promise.withResolvers<R | undefined>();
    started.push({
      name,
      context,
      answer: (value: object | undefined = standard) => resolve(value as R | undefined),
      fail: reject,
    });
    return promise;
  };
  const routes: AnyRoute[] = [
    route(produceApi, {
      ...producePolicy,
      overlaps: true,
      handle: (request: ProduceRequest, context) =>
        later('produce', context, request.acks === 0 ? (undefined as never) : produceResponse()),
      failure: (request, code) =>
        request.acks === 0 ? undefined : produceResponse({ throttleTimeMs: code }),
    }),
    route(fetchApi, {
      ...plainPolicy,
      handle: (_request, context) => later('fetch', context, fetchResponse()),
      failure: (_request, errorCode) => fetchResponse({ errorCode }),
    }),
    route(metadataApi, {
      ...plainPolicy,
      handle: () => metadataResponse({ controllerId: 7 }),
      failure: () => metadataResponse(),
    }),
  ];
  return { started, routes };
}

export interface Bench extends ReturnType<Endpoint['connect']> {
  readonly endpoint: Endpoint;
  /** Requests without a response, in the order of arrival. */
  readonly started: readonly Started[];
}

export function setUp(options: Partial<EndpointOptions> = {}): Bench {
  const { started, routes } = handlers();
  const endpoint = new Endpoint({ routes, ...options });
  return { endpoint, started, ...endpoint.connect() };
}

export const produce = (correlationId: number, acks = -1): Uint8Array =>
  encodeRequest({ api: produceApi, version: 9, correlationId, body: produceRequest({ acks }) });
export const fetch = (correlationId: number): Uint8Array =>
  encodeRequest({ api: fetchApi, version: 12, correlationId, body: fetchRequest() });
export const metadata = (correlationId: number): Uint8Array =>
  encodeRequest({ api: metadataApi, version: 12, correlationId, body: metadataRequest() });
