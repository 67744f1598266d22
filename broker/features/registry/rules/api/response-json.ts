// The JSON of schemas and versions in responses. Some clients fail on an unknown field, so it has only the fields of Confluent's server.

import type {
  RegisteredJson,
  SchemaJson,
  SchemaVersionJson,
} from '../../../../../common/admin-api/schema-registry.ts';
import type { SchemaContent } from '../schema-content.ts';
import { contextOf, qualified } from '../subject-names.ts';
import { isLive, type StoredVersion } from '../state/stored-subject.ts';

export function schemaJson(content: SchemaContent, guid: string): SchemaJson {
  const { type, text, references, metadata, ruleSet } = content;
  return {
    guid,
    schemaType: type,
    ...(references.length > 0 && { references }),
    ...(metadata !== undefined && { metadata }),
    ...(ruleSet !== undefined && { ruleSet }),
    schema: text,
  };
}

/** Gives each reference the context of `subject`, unless it names its own. */
export function withQualifiedReferences<Json extends SchemaJson>(json: Json, subject: string): Json {
  const references = json.references?.map((one) => ({
    ...one,
    subject: one.subject.startsWith(':.') ? one.subject : qualified(one.subject, contextOf(subject)),
  }));
  return references === undefined ? json : { ...json, references };
}

export const registeredJson = ({ version, schema }: StoredVersion): RegisteredJson => ({
  id: schema.id,
  version,
  ...schemaJson(schema, schema.guid),
});

export function versionJson(stored: StoredVersion): SchemaVersionJson {
  const { subject, version, schema, registeredAtMs } = stored;
  return {
    subject: subject.name,
    version,
    id: schema.id,
    ...schemaJson(schema, schema.guid),
    ...(registeredAtMs !== undefined && { ts: registeredAtMs }),
    deleted: !isLive(stored),
  };
}
