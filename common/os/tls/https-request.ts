// An HTTPS request with the stores and the checks of Kafka's `ssl.*` settings. `fetch` cannot take them.

import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TlsContext } from './contexts.ts';
import { connectTls } from './handshake.ts';

export interface HttpCall {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs: number;
}

export interface HttpAnswer {
  readonly status: number;
  readonly body: string;
}

const httpsPort = 443;

/** Uses a connection of its own, and follows no redirect. */
export async function httpsRequest(url: URL, call: HttpCall, context: TlsContext): Promise<HttpAnswer> {
  const { method, headers, body, timeoutMs } = call;
  const signal = AbortSignal.timeout(timeoutMs);
  const target = {
    host: url.hostname.replaceAll(/^\[|\]$/g, ''),
    port: Number(url.port || httpsPort),
    timeoutMs,
  };
  const raw = connect(target.port, target.host);
  try {
    await once(raw, 'connect', { signal });
    const socket = await connectTls(raw, target, context);
    const options = { method, headers, signal, defaultPort: httpsPort, createConnection: () => socket };
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, options, resolve).on('error', reject).end(body);
    });
    return { status: response.statusCode ?? 0, body: await text(response) };
  } finally {
    raw.destroy();
  }
}
