// Reads of schemas by their id or GUID.

import { isRegistryNumber } from '../../../core/registry/bodies.ts';
import type { RegistryResponse } from '../../../core/registry/api.ts';
import { quoted, RegistryRefusal } from '../../../core/registry/refusal.ts';
import { findSchema } from '../../../core/registry/rules/selection.ts';
import { schemaJson } from '../../../core/registry/rules/views.ts';
import {
  isLive,
  type StoredSchema,
  type StoredVersion,
} from '../../../core/registry/state/stored-subject.ts';
import { qualified, subjectParts } from '../../../core/registry/subject-names.ts';
import { completeGuidIndex } from './guid-index.ts';
import { filterInTurns, mayReadOneOf, okResponse, pageOf, type ServiceCall } from './service-call.ts';

const rightOnSchema = 'Describe on the topic of a subject that has this schema';

export const scopeOfQuery = ({ query, context }: Pick<ServiceCall, 'query' | 'context'>): string =>
  qualified(query.subject ?? '', context);

/** Undefined if the query names no subject, or only a context. */
function versionsInSubjectOfQuery(call: ServiceCall, schema: StoredSchema): StoredVersion[] | undefined {
  const { name } = subjectParts(scopeOfQuery(call));
  return name === '' ? undefined : call.state.versionsIn(qualified(name, schema.context), schema);
}

export async function schemaOfId(call: ServiceCall, text: string): Promise<StoredSchema> {
  const { state, access } = call;
  const id = /^\d+$/.test(text) ? Number(text) : undefined;
  const scope = scopeOfQuery(call);
  const schema = isRegistryNumber(id) ? findSchema(state, id, scope) : undefined;
  if (schema === undefined)
    throw new RegistryRefusal('schemaNotFound', `Schema ${id ?? quoted(text)} not found.`);
  // Thousands of subjects may have the schema, so the one that a deserializer names is tried first.
  for (const versions of [versionsInSubjectOfQuery(call, schema) ?? [], state.versionsOf(schema)])
    if (await mayReadOneOf(call, versions)) return schema;
  throw access.refusal(rightOnSchema);
}

/** Returns at least one schema. */
export async function schemasOfGuid(call: ServiceCall, guid: string): Promise<StoredSchema[]> {
  await completeGuidIndex(call.state, call.timers);
  const readable: StoredSchema[] = [];
  // A GUID is a hash, so another answer for a hidden schema would confirm a guess of its text.
  for (const schema of call.state.schemasOfGuid(guid.toLowerCase()))
    if (await mayReadOneOf(call, call.state.versionsOf(schema))) readable.push(schema);
  if (readable.length > 0) return readable;
  throw new RegistryRefusal(
    'schemaNotFound',
    `Schema ${quoted(guid)} not found among those that you may read.`,
  );
}

export async function getSchema(call: ServiceCall, schema: StoredSchema): Promise<RegistryResponse> {
  const { state, query, texts } = call;
  const { context, name } = subjectParts(scopeOfQuery(call));
  return okResponse({
    // A client resolves the references in the context of this subject.
    ...(name !== '' && context !== schema.context && { subject: qualified(name, schema.context) }),
    ...schemaJson(schema, schema.guid),
    schema: await texts.formatted(state, schema, query.format),
    ...(query.fetchMaxId === true && { maxId: state.highestId(schema.context) }),
  });
}

export async function getSchemaText(
  { state, query, texts }: ServiceCall,
  schema: StoredSchema,
): Promise<RegistryResponse> {
  return { status: 200, body: await texts.formatted(state, schema, query.format), isText: true };
}

async function visibleVersions(call: ServiceCall, schema: StoredSchema): Promise<StoredVersion[]> {
  const { access, query, timers } = call;
  const visible = await filterInTurns(
    timers,
    versionsInSubjectOfQuery(call, schema) ?? [...call.state.versionsOf(schema)],
    (version) => (query.deleted === true || isLive(version)) && access.may('Describe', version.subject.name),
  );
  return visible.sort((one, other) => {
    if (one.subject === other.subject) return one.version - other.version;
    return one.subject.name < other.subject.name ? -1 : 1;
  });
}

export async function listSubjectsOfId(call: ServiceCall, schema: StoredSchema): Promise<RegistryResponse> {
  const versions = await visibleVersions(call, schema);
  const names = new Set(versions.map(({ subject }) => subject.name));
  return okResponse(pageOf([...names], call.query));
}

export async function listVersionsOfId(call: ServiceCall, schema: StoredSchema): Promise<RegistryResponse> {
  const page = pageOf(await visibleVersions(call, schema), call.query);
  return okResponse(page.map(({ subject, version }) => ({ subject: subject.name, version })));
}
