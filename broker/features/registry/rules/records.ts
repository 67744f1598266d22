// The records of `_schemas`, in Confluent's format. Compaction compares the bytes of keys, so the order of their fields is fixed.
// Two NOOP keys with one more field are our own, and other registries skip them.

import type { RegistryMode } from '../../../../common/admin-api/schema-registry.ts';
import type { JsonFields } from './contracts.ts';
import type { SchemaContent } from './schema-content.ts';

/** The texts of a Kafka record. A null value is a tombstone. */
export interface RegistryRecord {
  readonly key: string;
  readonly value: string | null;
}

/** A record that changes nothing. Its commit proves that a broker still leads (`../committed-end.ts`). */
export const probeRecord: RegistryRecord = {
  key: '{"keytype":"NOOP","subject":null,"magic":0}',
  value: null,
};

const subjectOfScope = (scope: string): string | null => (scope === '' ? null : scope);

export const versionKey = (subject: string, version: number): string =>
  `{"keytype":"SCHEMA","subject":${JSON.stringify(subject)},"version":${version},"magic":1}`;

export const scopeKey = (keytype: 'CONFIG' | 'MODE' | 'DELETE_SUBJECT', scope: string): string =>
  JSON.stringify({ keytype, subject: subjectOfScope(scope), magic: 0 });

export const contextKey = (context: string): string =>
  JSON.stringify({ keytype: 'CONTEXT', tenant: 'default', context, magic: 0 });

export interface VersionValue {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly guid: string;
  readonly content: SchemaContent;
  readonly registeredAtMs: number | undefined;
  readonly isDeleted: boolean;
  /** Fields that another registry has written. They are kept when the record is written again. */
  readonly unknownFields: JsonFields | undefined;
}

export function versionRecord(stored: VersionValue): RegistryRecord & { readonly value: string } {
  const { subject, version, id, guid, content } = stored;
  const value = {
    subject,
    version,
    id,
    guid,
    schemaType: content.type === 'AVRO' ? undefined : content.type,
    references: content.references.length === 0 ? undefined : content.references,
    metadata: content.metadata,
    ruleSet: content.ruleSet,
    schema: content.text,
    ts: stored.registeredAtMs,
    deleted: stored.isDeleted,
    ...stored.unknownFields,
  };
  return { key: versionKey(subject, version), value: JSON.stringify(value) };
}

export const configRecord = (
  scope: string,
  fields: JsonFields,
): RegistryRecord & { readonly value: string } => ({
  key: scopeKey('CONFIG', scope),
  value: JSON.stringify({ subject: subjectOfScope(scope) ?? undefined, ...fields }),
});

export const modeRecord = (scope: string, mode: RegistryMode): RegistryRecord => ({
  key: scopeKey('MODE', scope),
  value: JSON.stringify({ subject: subjectOfScope(scope) ?? undefined, mode }),
});

/** Soft-deletes the versions up to `version` that come before this record. */
export const subjectDeletionRecord = (subject: string, version: number): RegistryRecord => ({
  key: scopeKey('DELETE_SUBJECT', subject),
  value: JSON.stringify({ subject, version }),
});

export const contextRecord = (context: string): RegistryRecord => ({
  key: contextKey(context),
  value: JSON.stringify({ tenant: 'default', context }),
});

/** Keeps the highest id of a context when compaction has removed the schema that had it. */
export const highestIdRecord = (context: string, id: number): RegistryRecord => ({
  key: JSON.stringify({ keytype: 'NOOP', subject: null, magic: 0, highestIdOf: context }),
  value: JSON.stringify({ id }),
});

/** No context assigns an id up to `id`, also if it is created later. */
export const skippedIdsRecord = (id: number, mark: string): RegistryRecord => ({
  key: JSON.stringify({ keytype: 'NOOP', subject: null, magic: 0, skippedIds: true }),
  value: JSON.stringify({ id, mark }),
});
