/** The routes of a running broker: the admin endpoint by its OpenAPI document, and the versions of the Kafka APIs by ApiVersions. */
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
