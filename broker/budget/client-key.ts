// The client that a budget charges: a user, an address, and a client id without its numbers. An application that leaks producers or
// consumers often gives each a new id, such as `producer-17`. They all count as one client.

import type { Principal } from '../../common/base/principal.ts';

/** The address, the user and the client id, on three lines. */
export type ClientKey = string & { readonly isClientKey: true };

export interface ClientName {
  readonly address: string;
  readonly user: string;
  /** A `*` stands for any text. */
  readonly clientId: string;
}

const nameLengthMax = 128;
const uuids = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/gi;
const words = /[a-z0-9]+/gi;

const oneLine = (text: string): string => text.slice(0, nameLengthMax).replaceAll('\n', ' ');

/** Leave out the parts that are not known yet, as for a new connection. It takes about a microsecond. */
export function clientKey(address: string, user: string = '*', clientId: string | null = '*'): ClientKey {
  const pattern = oneLine(clientId ?? '')
    .replace(uuids, '*')
    .replace(words, (word) => (/\d/.test(word) ? '*' : word));
  return [address, oneLine(user), pattern].join('\n') as ClientKey;
}

export interface ClientRequest {
  readonly clientId: string | null;
  readonly connection: { readonly remoteAddress: string; readonly principal: Principal };
  /** Set it with a refusal, so that the response is held. */
  isRefused?: boolean;
}

export const clientOfRequest = ({ connection, clientId }: ClientRequest): ClientKey =>
  clientKey(connection.remoteAddress, connection.principal.name, clientId);

export function nameOfClient(key: ClientKey): ClientName {
  const [address = '', user = '', clientId = ''] = key.split('\n');
  return { address, user, clientId };
}

/** Holds state that was loaded or replicated, and the broker's own work. It is refused only if the budget is full. */
export const unknownClient: ClientKey = clientKey('', '', '');

/** All clients for which a budget has no account left. */
export const otherClients: ClientKey = clientKey('*');
