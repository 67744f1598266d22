/** The schemas of the registry that the configuration names. */
import { Type } from 'typebox';

import { SchemaError } from '../../../common/schemas/codec.ts';
import type { ChosenSchema, SchemaPlace, SchemaRegistry } from '../../../common/schemas/registry.ts';
import { type SchemaReference, subjectListSchema, subjectSchema } from '../../api/produce.ts';
import { schema } from '../../api/schema.ts';
import { HttpError } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';

const statuses = { invalid: 400, unknown: 404, unavailable: 502, settings: 502 };

export function throwAsHttpError(error: unknown, prefix = ''): never {
  throw error instanceof SchemaError ? new HttpError(statuses[error.kind], prefix + error.message) : error;
}

export async function schemaFor(
  registry: SchemaRegistry | undefined,
  { id, subject, version, message }: SchemaReference,
  place?: SchemaPlace,
): Promise<ChosenSchema> {
  if (registry === undefined)
    throw new HttpError(501, 'The console has no schema registry. Start it with --schema-registry.');
  if (id === undefined ? subject === undefined : (subject ?? version) !== undefined)
    throw new HttpError(400, 'Name a schema either by id, or by subject and version.');
  const choice = id === undefined ? { subject: subject!, version } : { id, place };
  return registry.schema({ ...choice, message }).catch(throwAsHttpError);
}

export function schemaRoutes(routes: Routes): void {
  const { registry } = routes.options;
  routes.json('GET /subjects', {
    operationId: 'listSubjects',
    summary: 'List the subjects of the schema registry',
    writes: false,
    response: subjectListSchema,
    handle: async () => ({
      hasRegistry: registry !== undefined,
      subjects: (await registry?.subjects().catch(throwAsHttpError)) ?? [],
    }),
  });
  routes.json('GET /subjects/:subject', {
    operationId: 'getSubject',
    summary: 'Get the latest schema of a subject',
    writes: false,
    params: schema(Type.Object({ subject: Type.String() })),
    response: subjectSchema,
    handle: async ({ params }) => {
      const chosen = await schemaFor(registry, params);
      return { ...chosen, messages: [...chosen.messages] };
    },
  });
}
