// The operations of Confluent's API as plain data, so that a broker can forward them as JSON. routes.ts builds them from HTTP.
// Values from the path stay text, and bodies are unchecked: the registry checks both, because the error code depends on the field.

/** The query parameters. Each operation ignores those that it does not know, as Confluent's server does. */
export interface RegistryQuery {
  readonly deleted?: boolean;
  readonly deletedOnly?: boolean;
  readonly latestOnly?: boolean;
  readonly permanent?: boolean;
  readonly normalize?: boolean;
  readonly verbose?: boolean;
  readonly force?: boolean;
  readonly defaultToGlobal?: boolean;
  readonly fetchMaxId?: boolean;
  readonly aliases?: boolean;
  readonly recursive?: boolean;
  readonly deletedAsNegative?: boolean;
  /**
   * If true, other contexts are searched for a version that the default context lacks. No client sends this flag: `routes.ts` sets it for
   * all clients except Caudal's own.
   */
  readonly searchesContexts?: boolean;
  /** Set for the same clients: a lookup also finds a version by the text that Java prints for it. */
  readonly findsJavaTexts?: boolean;
  /** Caudal's own parameter: the GUID that an imported schema has in the registry that it comes from. */
  readonly guid?: string;
  readonly referenceFormat?: string;
  readonly findTags?: string;
  readonly resourceType?: string;
  readonly associationType?: string;
  readonly lifecycle?: string;
  readonly format?: string;
  readonly subject?: string;
  readonly subjectPrefix?: string;
  readonly contextPrefix?: string;
  readonly ruleType?: string;
  /** NaN if the text is no number. The same holds for `limit`. */
  readonly offset?: number;
  readonly limit?: number;
  /** Properties of the metadata: each key belongs to the value with the same index. */
  readonly key?: readonly string[];
  readonly value?: readonly string[];
}

interface OnSubject {
  readonly subject: string;
}
/** Without a subject, the operation applies to the whole registry, or to the context of the path. */
interface OnScope {
  readonly subject?: string;
}
interface OnVersion extends OnSubject {
  /** A number, `latest` or `-1`. */
  readonly version: string;
}
interface OnId {
  readonly id: string;
}
interface OnGuid {
  readonly guid: string;
}
interface WithBody {
  readonly body: unknown;
}

interface Operands {
  listTypes: unknown;
  listSchemas: unknown;
  getSchema: OnId;
  getSchemaText: OnId;
  listSubjectsOfId: OnId;
  listVersionsOfId: OnId;
  getSchemaByGuid: OnGuid;
  listIdsOfGuid: OnGuid;
  listSubjects: unknown;
  lookUp: OnSubject & WithBody;
  getLatestWithMetadata: OnSubject;
  deleteSubject: OnSubject;
  listVersions: OnSubject;
  register: OnSubject & WithBody;
  getVersion: OnVersion;
  getVersionText: OnVersion;
  listReferrers: OnVersion;
  deleteVersion: OnVersion;
  /** Without a version, the compatibility level decides which versions are compared. */
  checkCompatibility: OnSubject & WithBody & { readonly version?: string };
  getConfig: OnScope;
  setConfig: OnScope & WithBody;
  deleteConfig: OnScope;
  getMode: OnScope;
  setMode: OnScope & WithBody;
  deleteMode: OnScope;
  listContexts: unknown;
  deleteContext: { readonly name: string };
}

export type RegistryOperation = keyof Operands;

export type RequestOf<Operation extends RegistryOperation> = {
  [Name in Operation]: Operands[Name] & {
    readonly operation: Name;
    /** From a path that begins with `/contexts/NAME`. */
    readonly context?: string;
    readonly query?: RegistryQuery;
  };
}[Operation];

export type RegistryRequest = RequestOf<RegistryOperation>;

export interface RegistryResponse {
  readonly status: number;
  /** A JSON value. An error is a `RegistryErrorJson`. */
  readonly body: unknown;
  /** The body is the text of a schema. It is sent as it is, not as a JSON string. */
  readonly isText?: boolean;
}

export interface RegistryCaller {
  /** Such as `User:alice`. */
  readonly principal: string;
  /** The groups in the token of the user. */
  readonly groups?: ReadonlySet<string> | undefined;
  /** The IP address of the client. */
  readonly host: string;
}

const writes: ReadonlySet<RegistryOperation> = new Set([
  'register',
  'deleteSubject',
  'deleteVersion',
  'setConfig',
  'deleteConfig',
  'setMode',
  'deleteMode',
  'deleteContext',
] as const);

/** Only the leader can decide on a write. */
export const isRegistryWrite = (request: RegistryRequest): boolean => writes.has(request.operation);

/** A response with one of the codes of `registryErrorCode`. Its first three digits are the HTTP status: 40401 gives 404. */
export function registryError(code: number, message: string): RegistryResponse {
  return { status: code < 1000 ? code : Math.floor(code / 100), body: { error_code: code, message } };
}
