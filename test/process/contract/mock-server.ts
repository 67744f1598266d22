// An HTTP server on 127.0.0.1 whose answers a test writes.

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';

export const emptyList = '<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>';

export const errorBody = (code: string, message: string = 'Refused.'): string =>
  `<Error><Code>${code}</Code><Message>${message}</Message></Error>`;

/** Returns its URL. It ends with the test. */
export async function mockServer(
  context: TestContext,
  serve: RequestListener,
  tls?: ServerOptions,
): Promise<string> {
  const server = tls === undefined ? createServer(serve) : createTlsServer(tls, serve);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  context.after(() => {
    server.close();
    server.closeAllConnections();
  });
  return `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
