/**
 * A scripted broker for tests of the client, without a network. It decodes each request and sends the reply that the script
 * returns: a response by our codecs, raw bytes, nothing, or the end of the connection.
 */
import { systemClock } from '../../common/os/clock.ts';
import { systemTimers } from '../../common/os/timers.ts';
import { writeResponseHeader } from '../../common/protocol/frame.ts';
import { allApis } from '../../common/protocol/generated/all.ts';
import { apiVersionsApi, apiVersionsResponse } from '../../common/protocol/generated/api-versions.ts';
import { Reader } from '../../common/protocol/reader.ts';
import type { AnyApi, Api } from '../../common/protocol/schema.ts';
import { Writer } from '../../common/protocol/writer.ts';
import { MemoryStream, splitFrames } from './server/endpoint.ts';
import type { ClientPorts } from '../../client/ports.ts';
import { readRequestHeader } from './wire/request-header.ts';

export type Reply =
  | { readonly kind: 'answer'; readonly value: object }
  | { readonly kind: 'raw'; readonly bytes: Uint8Array }
  | { readonly kind: 'silence' }
  | { readonly kind: 'close' };

export interface ReceivedRequest {
  /** The port of the connection, which identifies the broker. */
  readonly port: number;
  readonly api: AnyApi;
  readonly version: number;
  readonly correlationId: number;
  readonly request: object;
}

export const answer = (value: object): Reply => ({ kind: 'answer', value });

/** The response to ApiVersions of a broker that supports `apis`. */
export function versionsAnswer(
  apis: readonly Pick<Api<never, never>, 'key' | 'minVersion' | 'stableVersion'>[],
): Reply {
  const apiKeys = apis.map(({ key, minVersion, stableVersion }) => ({
    apiKey: key,
    minVersion,
    maxVersion: stableVersion,
  }));
  return answer(apiVersionsResponse({ apiKeys }));
}

function frameOf(asked: ReceivedRequest, value: object, version: number): Uint8Array {
  const writer = new Writer();
  const end = writer.beginFrame();
  const flexible = asked.version >= asked.api.flexibleVersion;
  writeResponseHeader(writer, { correlationId: asked.correlationId, apiKey: asked.api.key }, flexible);
  asked.api.writeResponse(writer, value, version);
  end();
  return writer.toBytes();
}

/** `answerVersion` is the version of the response, if it differs from that of the request. */
export type Script = (
  asked: ReceivedRequest,
) => Reply | { readonly reply: Reply; readonly answerVersion: number };

/** The broker's side of a connection. Responses are sent in a later turn of the event loop. */
class ScriptedStream extends MemoryStream {
  readonly #port: number;
  readonly #script: Script;

  constructor(port: number, script: Script) {
    super();
    this.#port = port;
    this.#script = script;
  }

  override write(buffers: readonly Uint8Array[], done: () => void): void {
    for (const frame of splitFrames(Buffer.concat(buffers))) this.#onRequest(frame);
    queueMicrotask(done);
  }

  #onRequest(frame: Uint8Array): void {
    const reader = new Reader(frame);
    const { apiKey, apiVersion, correlationId } = readRequestHeader(
      reader,
      (key, version) => version >= (allApis.find((api) => api.key === key)?.flexibleVersion ?? Infinity),
    );
    const api = allApis.find(({ key }) => key === apiKey) ?? apiVersionsApi;
    const request = api.readRequest(reader, apiVersion);
    const asked = { port: this.#port, api, version: apiVersion, correlationId, request };
    const said = this.#script(asked);
    const { reply, answerVersion } = 'reply' in said ? said : { reply: said, answerVersion: apiVersion };
    setImmediate(() => {
      if (this.state !== 'open') return;
      if (reply.kind === 'answer') this.deliver(frameOf(asked, reply.value, answerVersion));
      if (reply.kind === 'raw') this.deliver(reply.bytes);
      if (reply.kind === 'close') this.handler?.onClose(undefined);
    });
  }
}

export const scriptedPorts = (script: Script): ClientPorts => ({
  clock: systemClock,
  timers: systemTimers,
  network: {
    connect: async ({ port }, open) => {
      const stream = new ScriptedStream(port, script);
      const handler = open(stream);
      stream.handler = handler;
      return handler;
    },
  },
});
