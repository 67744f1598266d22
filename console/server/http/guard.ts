/** Keeps other web sites out: by the headers Host (against DNS rebinding) and Origin, and by the headers of each response. */
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';

import type { ConsoleOptions } from '../options.ts';
import { HttpError } from './errors.ts';

export const safetyHeaders: Readonly<Record<string, string>> = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'self'; form-action 'self'; frame-ancestors 'none'",
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
};

export function checkHost(host: string, options: ConsoleOptions): void {
  const name = URL.parse(`http://${host}`)?.hostname ?? '';
  // Rebinding needs a name in the DNS, so addresses are safe.
  if (name === 'localhost' || isIP(name.replace(/^\[|\]$/g, '')) !== 0) return;
  const known = [options.listen.host, options.publicUrl?.hostname, ...options.allowedHosts];
  if (name !== '' && (known.includes(name) || known.includes(host.toLowerCase()))) return;
  throw new HttpError(403, `The host ${host} is not allowed. Name it with --public-url or --allowed-hosts.`);
}

export function checkOrigin(headers: IncomingHttpHeaders, options: ConsoleOptions): void {
  const { origin, host = '', 'sec-fetch-site': site = 'none' } = headers;
  // Browsers send no Origin with images and links.
  if (site !== 'none' && site !== 'same-origin')
    throw new HttpError(403, 'The API does not answer requests from other sites.');
  if (origin === undefined || origin === options.publicUrl?.origin) return;
  const from = URL.parse(origin)?.host;
  if (from !== undefined && [host.toLowerCase(), ...options.allowedHosts].includes(from)) return;
  throw new HttpError(403, `The origin ${origin} is not allowed. Name it with --public-url.`);
}
