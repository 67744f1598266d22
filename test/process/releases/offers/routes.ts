/**
 * The routes of a build: the admin endpoint and the console by their OpenAPI documents, the schema registry by its table, and the versions
 * of the Kafka APIs by ApiVersions.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as registryModule from '../../../../broker/features/registry/rules/routes.ts';
import { apiVersionsApi, apiVersionsRequest } from '../../../../common/protocol/generated/api-versions.ts';
import type { CaudalPeer } from '../../../support/caudal.ts';
import { startConsole } from '../../../support/console/console.ts';
import { ownClient } from '../../../support/own-client.ts';
import { patienceMs } from '../../../support/patience.ts';
import type { NamedOffer } from './offer.ts';
import { inputOffers, outputOffers, type Schema } from './schemas.ts';

interface Body {
  readonly required?: boolean;
  readonly content?: Readonly<Record<string, { readonly schema: Schema }>>;
}

interface Operation {
  readonly parameters?: readonly { name: string; in: string; required?: boolean; schema: Schema }[];
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

export interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
}

function offersOfOperation(name: string, operation: Operation, document: OpenApi): readonly NamedOffer[] {
  const { parameters = [], requestBody = {}, responses } = operation;
  const needed = [...parameters, { ...requestBody, name: 'body' }].filter(
    ({ required }) => required === true,
  );
  return [
    [name, { rules: needed.map((one) => `required ${one.name}`) }],
    ...parameters.flatMap((one) => inputOffers(`${name} ${one.in} ${one.name}`, one.schema, document)),
    ...Object.values(requestBody.content ?? {}).flatMap(({ schema }) =>
      inputOffers(`${name} body`, schema, document),
    ),
    ...Object.entries(responses).flatMap(([status, { content = {} }]) =>
      Object.values(content).flatMap(({ schema }) => outputOffers(`${name} ${status}`, schema, document)),
    ),
  ];
}

export const offersOfOpenApi = (document: OpenApi): readonly NamedOffer[] =>
  Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).flatMap(([method, operation]) =>
      offersOfOperation(`route ${method.toUpperCase()} ${path}`, operation, document),
    ),
  );

export async function adminOffers(admin: string): Promise<readonly NamedOffer[]> {
  return offersOfOpenApi((await (await fetch(`http://${admin}/openapi.json`)).json()) as OpenApi);
}

export async function consoleOffers(broker: CaudalPeer): Promise<readonly NamedOffer[]> {
  const running = await startConsole(broker, { program: broker.program });
  try {
    const offers = offersOfOpenApi(await running.json<OpenApi>('/openapi.json'));
    return offers.map(([name, offer]) => [name.replace('route ', 'route console '), offer]);
  } finally {
    await running.stop();
  }
}

/** The registry has no schemas of its answers. ../registry.test.ts compares those of a release with today's. */
export async function registryOffers(root: string): Promise<readonly NamedOffer[]> {
  // Earlier releases have the routes in the second folder.
  const file = ['features/registry/rules', 'core/registry']
    .map((folder) => join(root, 'broker', folder, 'routes.ts'))
    .find((path) => existsSync(path))!;
  const { registryRoutes, requestOfRoute } = (await import(file)) as typeof registryModule;
  // All routes share one parser of queries. It gets each word of its file, and keeps those that it knows.
  const words = readFileSync(file, 'utf8').match(/\w+/g)!;
  const asked = Object.fromEntries(words.map((word) => [word, '1']));
  const { query = {} } = requestOfRoute(registryRoutes[0]!, { params: {}, query: asked });
  return [
    ...registryRoutes.map(({ method, path }): NamedOffer => [`route registry ${method} ${path}`, {}]),
    ...Object.keys(query).map((name): NamedOffer => [`route registry query ${name}`, {}]),
  ];
}

export async function apiOffers(
  listener: 'broker' | 'controller',
  address: string,
): Promise<readonly NamedOffer[]> {
  const client = ownClient(address, { connectTimeoutMs: patienceMs, requestTimeoutMs: patienceMs });
  try {
    // With this name, the broker also lists the APIs that only Caudal has.
    const request = apiVersionsRequest({ clientSoftwareName: 'caudal', clientSoftwareVersion: '0' });
    const { apiKeys } = await (await client.any()).request(apiVersionsApi, request);
    return apiKeys.map(({ apiKey, minVersion: minimum, maxVersion: maximum }) => [
      `api ${listener} ${apiKey}`,
      { bounds: { minimum, maximum } },
    ]);
  } finally {
    client.close();
  }
}
