/**
 * The operations of Confluent's API for schema registries, with types. The client has no cache and makes no retry.
 *
 * Each method rejects with SchemaError. If the registry has answered with an error, that is a RegistryError.
 * A subject may name its context, as in `:.eu:orders-value`. For levels and modes, `:.eu:` alone is the context, and undefined is the
 * whole registry.
 */
import type {
  CompatibilityJson,
  ConfigUpdateJson,
  RegisteredJson,
  RegistryConfigJson,
  RegistryMode,
  RegistryModeJson,
  SchemaJson,
  SchemaRequestJson,
  SchemaVersionJson,
  SubjectVersionJson,
} from '../admin-api/schema-registry.ts';
import type { SecuritySettings } from '../base/security-protocol.ts';
import type { SchemaFormat } from '../port/schema-checks.ts';
import { SchemaError, type SchemaErrorKind } from './codec.ts';
import { isJsonObject } from './exact-json.ts';
import {
  type RegistryAnswer,
  type RegistryCall,
  RegistryHttp,
  type RegistryTokenSource,
} from './registry-http.ts';

function kindOf(status: number): SchemaErrorKind {
  if (status === 404) return 'unknown';
  return [400, 409, 413, 422].includes(status) ? 'invalid' : 'unavailable';
}

/** An error response. Its message is the whole text of the registry, which is untrusted. */
export class RegistryError extends SchemaError {
  readonly status: number;
  /** One of `registryErrorCode`. It equals the status if the response has no code. */
  readonly errorCode: number;

  constructor(status: number, errorCode: number, message: string) {
    super('', kindOf(status));
    this.message = message;
    this.status = status;
    this.errorCode = errorCode;
  }
}

/** Resolves to undefined if the registry lacks the subject, version, schema or setting. */
export async function unlessMissing<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    // A plain 404 means that the path is unknown, for example because the address is not that of a registry.
    if (error instanceof RegistryError && error.status === 404 && error.errorCode !== 404) return undefined;
    throw error;
  }
}

export type VersionChoice = number | 'latest';

/** With `deleted`, a request also finds soft-deleted versions. */
type Deleted = { readonly deleted?: boolean | undefined };
type Normalize = { readonly normalize?: boolean | undefined };
type Format = { readonly format?: SchemaFormat | undefined };
/** `subject` selects the context of an id. */
type IdContext = { readonly subject?: string | undefined };
/** The prefix `:*:` selects all contexts. */
type Listing = Deleted & {
  readonly subjectPrefix?: string | undefined;
  readonly offset?: number | undefined;
  readonly limit?: number | undefined;
};
type Query = Readonly<Record<string, string | number | boolean | undefined>>;

const encoded = (text: string | number): string => encodeURIComponent(String(text).toWellFormed());

function pathOf(parts: readonly (string | number | undefined)[], query: Query = {}): string {
  // An empty part would give the path of another operation, such as the level of the whole registry.
  if (parts.includes('')) throw new SchemaError('the name of a subject must not be empty');
  const path = parts.flatMap((part) => (part === undefined ? [] : [encoded(part)])).join('/');
  const pairs = Object.entries(query).flatMap(([name, value]) =>
    value === undefined || value === false ? [] : [`${name}=${encoded(String(value))}`],
  );
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`;
}

type Shape = (json: unknown) => boolean;

const isText: Shape = (json) => typeof json === 'string';
const isInteger: Shape = Number.isInteger;
const isAnything: Shape = () => true;
const listOf =
  (shape: Shape): Shape =>
  (json) =>
    Array.isArray(json) && json.every(shape);
const optional =
  (shape: Shape): Shape =>
  (json) =>
    json === undefined || shape(json);
const objectOf =
  (fields: Readonly<Record<string, Shape>>): Shape =>
  (json) =>
    isJsonObject(json) && Object.entries(fields).every(([name, shape]) => shape(json[name]));

const placeFields = { subject: isText, version: isInteger };
const schemaFields = {
  schema: isText,
  schemaType: optional((json) => json === 'AVRO' || json === 'PROTOBUF' || json === 'JSON'),
  references: optional(listOf(objectOf({ name: isText, ...placeFields }))),
};
const isSchema = objectOf(schemaFields);
const isVersion = objectOf({ ...schemaFields, ...placeFields, id: isInteger });
const isMode = objectOf({ mode: isText });
const isVerdict = objectOf({
  is_compatible: (json) => typeof json === 'boolean',
  messages: optional(listOf(isText)),
});

/** Some registries write null for a field without a value, and others omit the field. */
function withoutNulls(json: unknown): unknown {
  if (Array.isArray(json)) return json.map((item) => (Array.isArray(item) ? item : withoutNulls(item)));
  return isJsonObject(json)
    ? Object.fromEntries(Object.entries(json).filter(([, value]) => value !== null))
    : json;
}

export interface RegistryClientOptions {
  readonly token?: RegistryTokenSource | undefined;
  /** For each request. Default: 30 s. */
  readonly timeoutMs?: number;
  /** Ends all requests, which then reject as `unavailable`. */
  readonly signal?: AbortSignal;
}

/** It keeps no connection and no timer, so it needs no closing. */
export class RegistryClient {
  readonly #http: RegistryHttp;
  readonly #signal: AbortSignal | undefined;

  /** Takes the settings of Confluent's clients, such as `schema.registry.url`. Sends no request. Throws SchemaError. */
  constructor(settings: SecuritySettings, { timeoutMs = 30_000, signal, token }: RegistryClientOptions = {}) {
    this.#http = new RegistryHttp(settings, { timeoutMs, retryAfterMs: 0, now: () => 0 }, token);
    this.#signal = signal;
  }

  /** The address, without credentials. */
  get url(): string {
    return this.#http.url;
  }

  /** Returns names such as `.eu`. The default context is `.`. */
  contexts(): Promise<string[]> {
    return this.#get(pathOf(['contexts']), listOf(isText));
  }

  async deleteContext(context: string): Promise<void> {
    await this.#call({ method: 'DELETE', path: pathOf(['contexts', context]) }, isAnything);
  }

  schemaTypes(): Promise<string[]> {
    return this.#get(pathOf(['schemas', 'types']), listOf(isText));
  }

  subjects(query: Listing & { readonly deletedOnly?: boolean } = {}): Promise<string[]> {
    return this.#get(pathOf(['subjects'], query), listOf(isText));
  }

  /** Returns the versions of many subjects. Confluent's registry returns at most 1,000 for one request. */
  schemas(
    query: Listing & { readonly latestOnly?: boolean; readonly aliases?: boolean } = {},
  ): Promise<SchemaVersionJson[]> {
    return this.#get(pathOf(['schemas'], query), listOf(isVersion));
  }

  versions(subject: string, query: Deleted & { readonly deletedOnly?: boolean } = {}): Promise<number[]> {
    return this.#get(pathOf(['subjects', subject, 'versions'], query), listOf(isInteger));
  }

  version(subject: string, version: VersionChoice, query: Deleted & Format = {}): Promise<SchemaVersionJson> {
    return this.#get(pathOf(['subjects', subject, 'versions', version], query), isVersion);
  }

  /** Returns the latest version whose metadata has this property. */
  versionWithMetadata(
    subject: string,
    query: Deleted & Format & { readonly key: string; readonly value: string },
  ): Promise<SchemaVersionJson> {
    return this.#get(pathOf(['subjects', subject, 'metadata'], query), isVersion);
  }

  /** Returns the ids of the schemas that refer to a version. */
  referencedBy(subject: string, version: VersionChoice): Promise<number[]> {
    return this.#get(pathOf(['subjects', subject, 'versions', version, 'referencedby']), listOf(isInteger));
  }

  schemaById(
    id: number,
    query: IdContext & Format & { readonly fetchMaxId?: boolean } = {},
  ): Promise<SchemaJson> {
    return this.#get(pathOf(['schemas', 'ids', id], query), isSchema);
  }

  schemaByGuid(guid: string, query: Format = {}): Promise<SchemaJson> {
    return this.#get(pathOf(['schemas', 'guids', guid], query), isSchema);
  }

  versionsOfId(id: number, query: IdContext & Deleted = {}): Promise<SubjectVersionJson[]> {
    return this.#get(pathOf(['schemas', 'ids', id, 'versions'], query), listOf(objectOf(placeFields)));
  }

  /** A schema that the subject already has gets no new version. Caudal keeps the `guid` of an import, and other registries ignore it. */
  register(
    subject: string,
    body: SchemaRequestJson,
    query: Normalize & { readonly guid?: string | undefined } = {},
  ): Promise<RegisteredJson> {
    const path = pathOf(['subjects', subject, 'versions'], query);
    return this.#call({ method: 'POST', path, body }, objectOf({ id: isInteger }));
  }

  /** Returns the version of the subject that has this schema. It changes nothing. */
  lookUp(
    subject: string,
    body: SchemaRequestJson,
    query: Normalize & Deleted = {},
  ): Promise<SchemaVersionJson> {
    return this.#call({ method: 'POST', path: pathOf(['subjects', subject], query), body }, isVersion);
  }

  /** Without `version`, it checks against the versions that a registration would. The answer has the reasons. It changes nothing. */
  compatibility(
    subject: string,
    body: SchemaRequestJson,
    { version, ...query }: Normalize & { readonly version?: VersionChoice | undefined } = {},
  ): Promise<CompatibilityJson> {
    const path = pathOf(['compatibility', 'subjects', subject, 'versions', version], {
      ...query,
      verbose: true,
    });
    return this.#call({ method: 'POST', path, body }, isVerdict);
  }

  /** Returns the deleted versions. A permanent deletion needs a soft deletion before it. */
  deleteSubject(subject: string, query: { readonly permanent?: boolean } = {}): Promise<number[]> {
    return this.#call({ method: 'DELETE', path: pathOf(['subjects', subject], query) }, listOf(isInteger));
  }

  /** Returns the number of the version. A permanent deletion needs a soft deletion before it. */
  deleteVersion(
    subject: string,
    version: VersionChoice,
    query: { readonly permanent?: boolean } = {},
  ): Promise<number> {
    const path = pathOf(['subjects', subject, 'versions', version], query);
    return this.#call({ method: 'DELETE', path }, isInteger);
  }

  /** Without `defaultToGlobal`, a subject that has no settings of its own is an error: see `unlessMissing`. */
  config(subject?: string, query: { readonly defaultToGlobal?: boolean } = {}): Promise<RegistryConfigJson> {
    return this.#get(pathOf(['config', subject], query), objectOf({ compatibilityLevel: optional(isText) }));
  }

  /** Settings that `body` lacks keep their values. */
  setConfig(subject: string | undefined, body: ConfigUpdateJson): Promise<ConfigUpdateJson> {
    return this.#call({ method: 'PUT', path: pathOf(['config', subject]), body }, isJsonObject);
  }

  async deleteConfig(subject?: string): Promise<void> {
    await this.#call({ method: 'DELETE', path: pathOf(['config', subject]) }, isAnything);
  }

  /** Without `defaultToGlobal`, a subject that has no mode of its own is an error: see `unlessMissing`. */
  async mode(subject?: string, query: { readonly defaultToGlobal?: boolean } = {}): Promise<RegistryMode> {
    return (await this.#get<RegistryModeJson>(pathOf(['mode', subject], query), isMode)).mode;
  }

  /** Without `force`, IMPORT is refused if there are live versions, and it removes the soft-deleted ones for good. */
  async setMode(
    subject: string | undefined,
    mode: RegistryMode,
    query: { readonly force?: boolean } = {},
  ): Promise<void> {
    await this.#call({ method: 'PUT', path: pathOf(['mode', subject], query), body: { mode } }, isMode);
  }

  async deleteMode(subject?: string): Promise<void> {
    await this.#call({ method: 'DELETE', path: pathOf(['mode', subject]) }, isAnything);
  }

  #get<Body>(path: string, shape: Shape): Promise<Body> {
    return this.#call({ method: 'GET', path }, shape);
  }

  async #call<Body>(call: RegistryCall, shape: Shape): Promise<Body> {
    const answer = await this.#http.send(call, this.#signal);
    if (answer.status >= 300) throw this.#errorOf(call, answer);
    const json = withoutNulls(answer.json);
    if (shape(json)) return json as Body;
    throw new SchemaError(
      `the schema registry ${this.url} has answered ${call.method} /${call.path} in an unknown form`,
      'unavailable',
    );
  }

  #errorOf({ method, path }: RegistryCall, { status, json }: RegistryAnswer): RegistryError {
    const { error_code: code, message } = isJsonObject(json) ? json : {};
    const errorCode = Number.isInteger(code) ? (code as number) : status;
    const origin = `the schema registry ${this.url} answers HTTP ${status} for ${method} /${path}`;
    const text = typeof message === 'string' && message !== '' ? message : undefined;
    // These errors are about the address or the login, which the text of a registry does not name.
    if (errorCode !== 404 && status !== 405 && status !== 401)
      return new RegistryError(status, errorCode, text ?? origin);
    const hint = status === 401 ? this.#http.refusalHint : this.#http.pathHint;
    return new RegistryError(status, errorCode, `${origin}${text === undefined ? '' : `: ${text}`}${hint}`);
  }
}
