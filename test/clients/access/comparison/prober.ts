/** A connection of one user, which sends probes and reduces each response to the part that rights decide. */
import assert from 'node:assert/strict';
import { saslAuthenticateApi } from '../../../../common/protocol/generated/sasl-authenticate.ts';
import { saslHandshakeApi } from '../../../../common/protocol/generated/sasl-handshake.ts';
import { operationCode } from '../../../../common/protocol/acl-codes.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import type { Field } from '../../../../scripts/protocol-grammar.ts';
import { catalog, type CatalogEntry, type Fields, isIn } from '../../../support/messages/catalog.ts';
import { WireClient } from '../../../support/wire/client.ts';
import { fieldsOf } from '../../../support/access-rules.ts';
import { names } from './probes.ts';

export const password = 'secret';

const entries = new Map((await catalog(['api'])).map((entry) => [entry.name, entry]));

export async function loggedIn(address: string, user: string): Promise<WireClient> {
  const client = await WireClient.connect(address);
  await client.connection.request(saslHandshakeApi, 1, { mechanism: 'PLAIN' });
  const authBytes = Buffer.from(`\0${user}\0${password}`);
  assert.equal((await client.connection.request(saslAuthenticateApi, 2, { authBytes })).errorCode, 0);
  return client;
}

function withDefaults(entry: CatalogEntry, version: number, given: Fields, structure?: Field): Fields {
  const message = entry.defaults(structure?.type);
  for (const [name, value] of Object.entries(given)) {
    const field = (structure ?? entry.message).fields.find((one) => one.name === name);
    assert.ok(field !== undefined, `${entry.name} has no field ${name}`);
    if (!isIn(field, version)) continue;
    const filled = (one: unknown): unknown =>
      field.fields.length === 0 || one === null ? one : withDefaults(entry, version, one as Fields, field);
    message[name] = Array.isArray(value) ? value.map(filled) : filled(value);
  }
  return message;
}

/** Sends a request with default values for all other fields. */
export async function send(
  { connection }: WireClient,
  apiName: string,
  version: number,
  fields: Fields,
): Promise<{ request: object; response: object }> {
  const entry = entries.get(`${apiName}Request`)!;
  const request = withDefaults(entry, version, fields);
  return { request, response: await connection.request(entry.api!, version, request) };
}

const operationsIn = (bits: number): string =>
  Object.entries(operationCode)
    .flatMap(([name, code]) => (bits & (1 << code) ? name : []))
    .join('+');

/** Returns the denials, the authorized operations, and the names that the request does not have. */
export function outcomeOf(
  { request, response }: { request: object; response: object },
  extraName: string,
): string {
  const known = new Set(fieldsOf(request).map(([, value]) => value));
  const shown = new Set<string>();
  const denials: string[] = [];
  for (const [name, value] of fieldsOf(response)) {
    if (/errorCode$/i.test(name) && /AUTHORIZATION|NOT_ATTEMPTED/.test(errorName(value as number)))
      denials.push(errorName(value as number));
    else if (/authorizedOperations$/i.test(name) && (value as number) >= 0)
      shown.add(`may ${operationsIn(value as number) || 'nothing'}`);
    else if (!known.has(value) && Object.values<unknown>(names).includes(value))
      shown.add(`sees ${value as string}`);
    else if (value === extraName) shown.add('sees the name');
  }
  return [...denials.sort(), ...[...shown].sort()].join(', ') || '-';
}
