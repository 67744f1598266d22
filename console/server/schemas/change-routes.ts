/** The routes that check and change schemas. The registry checks the rights of the caller. */
import { type RegistryClient, unlessMissing } from '../../../common/schemas/registry-client.ts';
import * as api from '../../api/registry.ts';
import type { Routes } from '../http/routes.ts';
import { schemaBodyBytesMax } from '../limits.ts';
import { changeRegistry, readRegistry } from './access.ts';
import { checkDraft, saveDraft } from './drafts.ts';

const params = api.subjectParamsSchema;

export function draftRoutes(routes: Routes): void {
  const drafting = { params, body: api.schemaDraftSchema, bodyBytesMax: schemaBodyBytesMax };
  routes.json('POST /registry/subjects/:subject/check', {
    ...drafting,
    operationId: 'checkSchema',
    summary: 'Tell whether a subject would accept a schema',
    description: 'It changes nothing. The status is 200 also if the schema is invalid or incompatible.',
    writes: false,
    response: api.draftVerdictSchema,
    handle: ({ identity, params: { subject }, body }) =>
      readRegistry(identity, (client) => checkDraft(client, subject, body)),
  });
  routes.json('POST /registry/subjects/:subject/versions', {
    ...drafting,
    operationId: 'registerSchema',
    summary: 'Register a schema',
    description:
      'An incompatible schema gets 409. A schema that the subject already has gets no new version.',
    writes: true,
    response: api.savedSchema,
    handle: ({ identity, params: { subject }, body }) =>
      changeRegistry(identity, (client) => saveDraft(client, subject, body)),
  });
}

/** Confluent's API can only delete all settings of a subject, so the others are set again. */
async function removeLevel(client: RegistryClient, subject: string): Promise<void> {
  const { compatibilityLevel, ...others } = (await unlessMissing(client.config(subject))) ?? {};
  if (compatibilityLevel === undefined) return;
  await client.deleteConfig(subject);
  if (Object.keys(others).length > 0) await client.setConfig(subject, others);
}

export function levelRoutes(routes: Routes): void {
  routes.json('PUT /registry/level', {
    operationId: 'setDefaultLevel',
    summary: 'Set the compatibility level of the subjects that have none of their own',
    writes: true,
    body: api.levelChangeSchema,
    async handle({ identity, body }) {
      await changeRegistry(identity, (client) => client.setConfig(undefined, { compatibility: body.level }));
    },
  });
  routes.json('PUT /registry/subjects/:subject/level', {
    operationId: 'setSubjectLevel',
    summary: 'Set the compatibility level of a subject',
    writes: true,
    params,
    body: api.levelChangeSchema,
    async handle({ identity, params: { subject }, body }) {
      await changeRegistry(identity, (client) => client.setConfig(subject, { compatibility: body.level }));
    },
  });
  routes.json('DELETE /registry/subjects/:subject/level', {
    operationId: 'resetSubjectLevel',
    summary: 'Let a subject use the default level again',
    writes: true,
    params,
    handle: ({ identity, params: { subject } }) =>
      changeRegistry(identity, (client) => removeLevel(client, subject)),
  });
}

export function schemaDeletionRoutes(routes: Routes): void {
  const deleting = {
    description: 'After a soft deletion, consumers can still read records with these schemas.',
    writes: true,
    query: api.schemaDeletionSchema,
  };
  routes.json('DELETE /registry/subjects/:subject', {
    ...deleting,
    operationId: 'deleteSubject',
    summary: 'Delete a subject with all its versions',
    params,
    async handle({ identity, params: { subject }, query }) {
      await changeRegistry(identity, (client) => client.deleteSubject(subject, query));
    },
  });
  routes.json('DELETE /registry/subjects/:subject/versions/:version', {
    ...deleting,
    operationId: 'deleteSubjectVersion',
    summary: 'Delete a version',
    params: api.versionParamsSchema,
    async handle({ identity, params: { subject, version }, query }) {
      await changeRegistry(identity, (client) => client.deleteVersion(subject, Number(version), query));
    },
  });
}
