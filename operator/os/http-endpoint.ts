/**
 * The HTTP endpoint of the operator: /livez, /readyz and /metrics, with the same responses as the admin endpoint of a broker. With
 * `?verbose` the first two return lines of text, like the API server. It uses only Node: an HTTP framework would take a fifth of
 * the operator's memory.
 */
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import type { HealthCheck, HealthState } from '../../common/admin-api/broker-view.ts';
import type { Logger } from '../../common/port/logger.ts';
import { addressOf, listenError } from '../../common/port/network.ts';

/** Data that the endpoint serves. */
export interface OperatorView {
  metricsText(): Iterable<string>;
  /** `failed` makes the kubelet restart the operator. */
  liveness(): readonly HealthCheck[];
  readiness(): readonly HealthCheck[];
}

export interface EndpointAddress {
  readonly host: string;
  readonly port: number;
  /** Idle timeout of a connection. */
  readonly silenceMsMax?: number;
}

export interface HttpEndpoint {
  readonly host: string;
  readonly port: number;
  /** Closes the listener and all connections. */
  close(): Promise<void>;
}

const connectionsMax = 64;
const requestTimeoutMs = 10_000;
/**
 * Default idle timeout. A client that does not read its response would block a connection that others need, such as the kubelet's
 * probes.
 */
const silenceMsMax = 30_000;

function worstOf(checks: readonly HealthCheck[]): HealthState {
  if (checks.some(({ state }) => state === 'failed')) return 'failed';
  return checks.some(({ state }) => state === 'degraded') ? 'degraded' : 'ok';
}

/** Formats one line per check, and one for the total result. */
function healthLines(name: string, checks: readonly HealthCheck[]): string {
  const lines = checks.map((check) => {
    if (check.state === 'failed') return `[-]${check.name} failed: ${check.reason}`;
    return check.state === 'ok' ? `[+]${check.name} ok` : `[+]${check.name} degraded: ${check.reason}`;
  });
  return [...lines, `${name} check ${worstOf(checks) === 'failed' ? 'failed' : 'passed'}`, ''].join('\n');
}

interface Health {
  /** `livez`, `readyz`. */
  readonly name: string;
  readonly checks: readonly HealthCheck[];
  readonly verbose: boolean;
}

function sendHealth(response: ServerResponse, { name, checks, verbose }: Health): void {
  const state = worstOf(checks);
  response.writeHead(state === 'failed' ? 503 : 200, {
    'content-type': verbose ? 'text/plain; charset=utf-8' : 'application/json',
    'cache-control': 'no-store',
  });
  response.end(verbose ? healthLines(name, checks) : JSON.stringify({ state, checks }));
}

async function sendMetrics(response: ServerResponse, view: OperatorView): Promise<void> {
  response.writeHead(200, {
    'content-type': 'text/plain; version=0.0.4; charset=utf-8',
    'cache-control': 'no-store',
  });
  await pipeline(Readable.from(view.metricsText()), response);
}

/** Starts the endpoint. Port 0 selects a free port. Rejects with ListenError. */
export async function openEndpoint(
  view: OperatorView,
  address: EndpointAddress,
  logger: Logger,
): Promise<HttpEndpoint> {
  const server = createServer({
    requestTimeout: requestTimeoutMs,
    connectionsCheckingInterval: requestTimeoutMs,
  });
  server.timeout = address.silenceMsMax ?? silenceMsMax;
  server.maxConnections = connectionsMax;
  server.on('request', (request, response) => {
    // Undefined if the target is not a valid URL, such as `//`. The response is then 404.
    const target = URL.parse(request.url ?? '/', 'http://operator');
    const path = target?.pathname;
    const verbose = target?.searchParams.has('verbose') === true;
    if (request.method !== 'GET' && request.method !== 'HEAD')
      response.writeHead(405, { allow: 'GET' }).end();
    else if (path === '/livez') sendHealth(response, { name: 'livez', checks: view.liveness(), verbose });
    else if (path === '/readyz') sendHealth(response, { name: 'readyz', checks: view.readiness(), verbose });
    else if (path === '/metrics')
      sendMetrics(response, view).catch((error: unknown) => logger.debug('Metrics were not sent', { error }));
    else response.writeHead(404).end();
  });
  await listen(server, address);
  const { address: host, port } = server.address() as AddressInfo;
  return {
    host,
    port,
    close: async () => {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      await closed;
    },
  };
}

function listen(
  server: Server,
  { host, port }: { readonly host: string; readonly port: number },
): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error) =>
      reject(listenError(`the admin address ${addressOf({ host, port })}`, error)),
    );
    // For an empty host, Node takes `::`, or `0.0.0.0` on a kernel without IPv6.
    server.listen({ host, port }, resolve);
  });
}
