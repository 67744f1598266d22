// Reads of schemas by their id or GUID.

import type { SchemaJson } from '../../../../common/admin-api/schema-registry.ts';
import { isRegistryNumber } from '../rules/bodies.ts';
import type { RegistryResponse } from '../rules/api.ts';
import { quoted, RegistryRefusal } from '../rules/refusal.ts';
import { checkNoTagsToFind } from '../rules/api/inline-tags.ts';
import { hasSameContract } from '../rules/api/proposals.ts';
import { aliasTarget } from '../rules/api/scopes.ts';
import { findSchema } from '../rules/api/selection.ts';
import { schemaJson, withQualifiedReferences } from '../rules/api/response-json.ts';
import { isLive, type StoredSchema, type StoredVersion } from '../rules/state/stored-subject.ts';
import { isContextScope, qualified, scopeOfContext, subjectParts } from '../rules/subject-names.ts';
import { completeGuidIndex } from './guid-index.ts';
import {
  filterInTurns,
  itemsOfTurn,
  mayReadOneOf,
  okResponse,
  pageOf,
  type ServiceCall,
} from './service-call.ts';

const rightOnSchema = 'Describe on the topic of a subject that has this schema';

/** Follows an alias, if the caller may describe both subjects. */
export function scopeOfQuery({ state, access, query, context }: ServiceCall): string {
  const scope = qualified(query.subject ?? '', context);
  const target = isContextScope(scope) ? scope : aliasTarget(state, scope);
  return target !== scope && access.may('Describe', scope) && access.may('Describe', target) ? target : scope;
}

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
  const wanted = guid.toLowerCase();
  const found = call.state.schemasOfGuid(wanted);
  // A schema whose own GUID this is hides those with another contract, which only have the same hash.
  const owner = found.find((schema) => schema.guid === wanted);
  const fits = (schema: StoredSchema): boolean =>
    owner === undefined || schema.guid === wanted || hasSameContract(schema, owner);
  const readable: StoredSchema[] = [];
  // A GUID is a hash, so another answer for a hidden schema would confirm a guess of its text.
  for (const schema of found.filter(fits))
    if (await mayReadOneOf(call, call.state.versionsOf(schema))) readable.push(schema);
  if (readable.length > 0) return readable;
  throw new RegistryRefusal(
    'schemaNotFound',
    `Schema ${quoted(guid)} not found among those that you may read.`,
  );
}

/** Applies the parameters that change how a schema is shown. */
export async function shownSchema<Json extends SchemaJson>(
  { state, query, texts }: ServiceCall,
  schema: StoredSchema,
  json: Json,
): Promise<Json> {
  if ((query.findTags ?? '') !== '') checkNoTagsToFind(schema);
  return {
    ...(query.referenceFormat === 'qualified'
      ? withQualifiedReferences(json, scopeOfContext(schema.context))
      : json),
    schema: await texts.formatted(state, schema, query.format),
  };
}

async function schemaResponse(
  call: ServiceCall,
  schema: StoredSchema,
  fields: object,
): Promise<RegistryResponse> {
  const { state, query } = call;
  const { context, name } = subjectParts(scopeOfQuery(call));
  const json = {
    // A client resolves the references in the context of this subject.
    ...(name !== '' && context !== schema.context && { subject: qualified(name, schema.context) }),
    ...schemaJson(schema, schema.guid),
    ...fields,
    ...(query.fetchMaxId === true && { maxId: state.highestId(schema.context) }),
  };
  return okResponse(await shownSchema(call, schema, json));
}

/** The order does not depend on the order of the records, so all brokers name the same version. */
function isPreferred(one: StoredVersion, other: StoredVersion): boolean {
  if (isLive(one) !== isLive(other)) return isLive(one);
  return one.subject === other.subject ? one.version > other.version : one.subject.name < other.subject.name;
}

/** Prefers the subject of the query. Undefined if the caller may describe no subject of the schema. */
async function versionToName(call: ServiceCall, schema: StoredSchema): Promise<StoredVersion | undefined> {
  const { state, access, timers } = call;
  for (const versions of [versionsInSubjectOfQuery(call, schema) ?? [], state.versionsOf(schema)]) {
    let best: StoredVersion | undefined;
    let visited = 0;
    for (const version of versions) {
      if ((best === undefined || isPreferred(version, best)) && access.may('Describe', version.subject.name))
        best = version;
      if (++visited % itemsOfTurn === 0) await timers.budget.nextSlice();
    }
    if (best !== undefined) return best;
  }
  return undefined;
}

export async function getSchema(call: ServiceCall, schema: StoredSchema): Promise<RegistryResponse> {
  const named = await versionToName(call, schema);
  if (named === undefined) return schemaResponse(call, schema, {});
  const { subject, version, registeredAtMs: ts } = named;
  return schemaResponse(call, schema, {
    subject: subject.name,
    version,
    ...(ts !== undefined && { ts }),
    deleted: !isLive(named),
    // Only Caudal has this field. `withoutFetchedVersion` recognizes the response by it.
    foundById: true,
  });
}

/** A schema can have several GUIDs. The response has the one that the client knows. */
export async function getSchemaByGuid(call: ServiceCall, guid: string): Promise<RegistryResponse> {
  const [schema] = await schemasOfGuid(call, guid);
  const named = await versionToName(call, schema!);
  return schemaResponse(call, schema!, {
    guid: guid.toLowerCase(),
    ...(named !== undefined && { deleted: !isLive(named) }),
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
