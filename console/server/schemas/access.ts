/** Gives routes the registry of their caller, and turns its errors into those of the API. */
import { SchemaError } from '../../../common/schemas/codec.ts';
import type { SchemaRegistry } from '../../../common/schemas/registry.ts';
import { type RegistryClient, RegistryError } from '../../../common/schemas/registry-client.ts';
import { HttpError } from '../http/errors.ts';
import type { Identity } from '../identity/identity.ts';
import type { RegistryConnection } from './connection.ts';

export const noRegistry =
  'The console has no schema registry. Set caudal.registry.listener on the brokers, or start the console with --schema-registry.';

const loginAdvice =
  'The console sends your login only to the registry of the brokers, and only with TLS, with PLAIN or a token, or on loopback.';

const statuses = { invalid: 400, unknown: 404, unavailable: 502, settings: 502 };

/** A 401 of the registry becomes 502, because the page takes a 401 for the end of its session. */
export function throwAsHttpError(error: unknown, prefix = ''): never {
  if (!(error instanceof SchemaError)) throw error;
  const keepsStatus = error instanceof RegistryError && [403, 409, 413].includes(error.status);
  throw new HttpError(keepsStatus ? error.status : statuses[error.kind], prefix + error.message);
}

export const connectionOf = (identity: Identity): Promise<RegistryConnection | undefined> =>
  identity.registry().catch(throwAsHttpError);

/** Returns the client that decodes and encodes records. */
export const recordRegistryOf = async (identity: Identity): Promise<SchemaRegistry | undefined> =>
  (await connectionOf(identity))?.records;

async function requiredConnectionOf(identity: Identity): Promise<RegistryConnection> {
  const connection = await connectionOf(identity);
  if (connection === undefined) throw new HttpError(501, noRegistry);
  return connection;
}

function callRegistry<T>(
  connection: RegistryConnection,
  call: (client: RegistryClient) => Promise<T>,
): Promise<T> {
  return call(connection.client).catch((error: unknown) => {
    if (connection.lacksOwnLogin && error instanceof RegistryError && error.status === 401)
      throw new HttpError(502, `${loginAdvice} ${error.message}`);
    return throwAsHttpError(error);
  });
}

export async function readRegistry<T>(
  identity: Identity,
  read: (client: RegistryClient) => Promise<T>,
): Promise<T> {
  return callRegistry(await requiredConnectionOf(identity), read);
}

export async function changeRegistry<T>(
  identity: Identity,
  change: (client: RegistryClient) => Promise<T>,
): Promise<T> {
  const connection = await requiredConnectionOf(identity);
  if (connection.readOnlyReason !== undefined) throw new HttpError(403, connection.readOnlyReason);
  // A second lookup could give another connection than the one that was just checked.
  return callRegistry(connection, change);
}

/** For details that a page can do without. Another registry may lack the operation, or the caller may lack the right. */
export function ifOffered<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (error instanceof RegistryError && (error.status < 500 || error.status === 501)) return undefined;
    throw error;
  });
}
