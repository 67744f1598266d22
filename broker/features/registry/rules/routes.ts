// The paths of Confluent's API, and the conversion of an HTTP request into a `RegistryRequest`.

import { ownClientAccept } from '../../../../common/admin-api/schema-registry.ts';
import type { RegistryOperation, RegistryQuery, RegistryRequest } from './api.ts';
import { withoutFetchedVersion } from './bodies.ts';

export interface RegistryRoute {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Each parameter has the name of its field in the request. */
  readonly path: string;
  readonly operation: RegistryOperation;
}

const route = (
  method: RegistryRoute['method'],
  path: string,
  operation: RegistryOperation,
): RegistryRoute => ({ method, path, operation });

const routesOfContext: readonly RegistryRoute[] = [
  route('GET', '/schemas', 'listSchemas'),
  route('GET', '/schemas/types', 'listTypes'),
  route('GET', '/schemas/ids/:id', 'getSchema'),
  route('GET', '/schemas/ids/:id/schema', 'getSchemaText'),
  route('GET', '/schemas/ids/:id/subjects', 'listSubjectsOfId'),
  route('GET', '/schemas/ids/:id/versions', 'listVersionsOfId'),
  route('GET', '/schemas/guids/:guid', 'getSchemaByGuid'),
  route('GET', '/schemas/guids/:guid/ids', 'listIdsOfGuid'),
  route('GET', '/subjects', 'listSubjects'),
  route('POST', '/subjects/:subject', 'lookUp'),
  route('DELETE', '/subjects/:subject', 'deleteSubject'),
  route('GET', '/subjects/:subject/metadata', 'getLatestWithMetadata'),
  route('GET', '/subjects/:subject/versions', 'listVersions'),
  route('POST', '/subjects/:subject/versions', 'register'),
  route('GET', '/subjects/:subject/versions/:version', 'getVersion'),
  route('DELETE', '/subjects/:subject/versions/:version', 'deleteVersion'),
  route('GET', '/subjects/:subject/versions/:version/schema', 'getVersionText'),
  route('GET', '/subjects/:subject/versions/:version/referencedby', 'listReferrers'),
  route('POST', '/compatibility/subjects/:subject/versions', 'checkCompatibility'),
  route('POST', '/compatibility/subjects/:subject/versions/:version', 'checkCompatibility'),
  ...['', '/:subject'].flatMap((scope) => [
    route('GET', `/config${scope}`, 'getConfig'),
    route('PUT', `/config${scope}`, 'setConfig'),
    route('DELETE', `/config${scope}`, 'deleteConfig'),
    route('GET', `/mode${scope}`, 'getMode'),
    route('PUT', `/mode${scope}`, 'setMode'),
    route('DELETE', `/mode${scope}`, 'deleteMode'),
  ]),
  route('GET', '/contexts', 'listContexts'),
];

export const registryRoutes: readonly RegistryRoute[] = [
  ...routesOfContext,
  ...routesOfContext.map((one) => ({ ...one, path: `/contexts/:context${one.path}` })),
  route('DELETE', '/contexts/:name', 'deleteContext'),
];

const flags = [
  'deleted',
  'deletedOnly',
  'latestOnly',
  'permanent',
  'normalize',
  'verbose',
  'force',
  'defaultToGlobal',
  'fetchMaxId',
  'aliases',
  'recursive',
  'deletedAsNegative',
] as const;
const texts = [
  'format',
  'subject',
  'subjectPrefix',
  'contextPrefix',
  'ruleType',
  'guid',
  'referenceFormat',
  'findTags',
  'resourceType',
  'associationType',
  'lifecycle',
] as const;

export interface HttpOperands {
  /** The decoded parameters of the path. */
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly headers?: { readonly accept?: string | undefined };
  /** The parsed JSON. */
  readonly body?: unknown;
}

function queryOf(given: HttpOperands['query']): RegistryQuery {
  const query: { -readonly [Name in keyof RegistryQuery]: RegistryQuery[Name] } = {};
  for (const [name, values] of Object.entries(given)) {
    const all = typeof values === 'string' ? [values] : (values ?? []);
    const first = all[0];
    if (first === undefined) continue;
    const flag = flags.find((one) => one === name);
    const text = texts.find((one) => one === name);
    // Python's client sends `True`.
    if (flag !== undefined) query[flag] = first.toLowerCase() === 'true';
    else if (text !== undefined) query[text] = first;
    else if (name === 'key' || name === 'value') query[name] = all;
    else if ((name === 'offset' || name === 'limit') && first !== '')
      query[name] = /^-?\d+$/.test(first) ? Number(first) : Number.NaN;
  }
  return query;
}

const searchingOperations: readonly RegistryOperation[] = [
  'getVersion',
  'getVersionText',
  'listReferrers',
  'lookUp',
];

export function requestOfRoute({ operation }: RegistryRoute, http: HttpOperands): RegistryRequest {
  let query = queryOf(http.query);
  // Caudal's commands ask whether a subject has a schema before they register it, so they mean exactly that subject and that schema.
  if (searchingOperations.includes(operation) && http.headers?.accept !== ownClientAccept)
    query = { ...query, searchesContexts: true, findsJavaTexts: true };
  return { ...http.params, operation, query, body: withoutFetchedVersion(http.body) } as RegistryRequest;
}
