// Decodes the records of `_schemas`, which other registries may have written. Nothing here throws, and no schema is parsed.

import {
  registryModes,
  type RegistryConfigJson,
  type RegistryMode,
} from '../../../../../common/admin-api/schema-registry.ts';
import { isUuid, uuidToBytes } from '../../../../../common/base/uuid.ts';
import { checkedReferences, configChecks, isRegistryNumber } from '../bodies.ts';
import {
  checkedMetadata,
  isAbsent,
  isJsonFields,
  unlessEmpty,
  wellFormedRuleSet,
  type JsonFields,
} from '../contracts.ts';
import { contextKey, scopeKey, versionKey, type RegistryRecord, type VersionValue } from '../records.ts';
import { RegistryRefusal } from '../refusal.ts';
import { registryLimits } from '../registry-limits.ts';
import { emptyPartsOf, guidOf, schemaTypes, uuidOfDigest, type SchemaContent } from '../schema-content.ts';
import { qualified } from '../subject-names.ts';

export interface ScopeConfig {
  readonly config: RegistryConfigJson;
  readonly unknownFields: JsonFields | undefined;
  readonly characters: number;
}

export interface SubjectDeletion {
  readonly upToVersion: number;
  readonly offset: number;
}

/** A decoded version, with the offset of its record and the length of the record's value. */
export interface PlacedVersion extends Omit<VersionValue, 'guid'> {
  /** Confluent stores none. */
  readonly guid: string | undefined;
  readonly offset: number;
  readonly characters: number;
}

interface EntryOf<Kind, Value> {
  readonly kind: Kind;
  /** Our own spelling of the key. */
  readonly key: string;
  /** The subject, scope or context. */
  readonly name: string;
  /** Undefined for a tombstone, and for a damaged value: compaction keeps no earlier value of its key either. */
  readonly value: Value | undefined;
}

export type StoredEntry =
  | (EntryOf<'version', PlacedVersion> & { readonly version: number })
  | EntryOf<'config', ScopeConfig>
  | EntryOf<'mode', RegistryMode>
  | EntryOf<'deletion', SubjectDeletion>
  | EntryOf<'context', true>;

export type DecodedRecord =
  | StoredEntry
  | { readonly kind: 'highestId'; readonly context: string; readonly id: number }
  | { readonly kind: 'skippedIds'; readonly id: number; readonly mark: string }
  | { readonly kind: 'ignored' }
  | { readonly kind: 'damaged' };

function parsedFields(text: string | null): JsonFields | undefined {
  if (text === null) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return isJsonFields(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** A schema is still served if its metadata is damaged, and a config if one of its fields is. */
function unlessRefused<Value>(check: () => Value): Value | undefined {
  try {
    return check();
  } catch (error) {
    if (error instanceof RegistryRefusal) return undefined;
    throw error;
  }
}

const unknownDepthMax = 32;

/** A deeper value could overflow the stack when its record is written again. */
const isShallow = (value: unknown, depth = 0): boolean =>
  typeof value !== 'object' ||
  value === null ||
  (depth < unknownDepthMax && Object.values(value).every((inner) => isShallow(inner, depth + 1)));

function unknownFieldsOf(fields: JsonFields, known: ReadonlySet<string>): JsonFields | undefined {
  const names = Object.keys(fields).filter((name) => !known.has(name) && isShallow(fields[name]));
  return names.length === 0 ? undefined : Object.fromEntries(names.map((name) => [name, fields[name]]));
}

const versionFields: ReadonlySet<string> = new Set(
  'subject version id guid schemaType references metadata ruleSet schema ts deleted'.split(' '),
);
const configFields: ReadonlySet<string> = new Set(['subject', ...Object.keys(configChecks)]);

function contentOf(fields: JsonFields): SchemaContent | undefined {
  const { schema, schemaType } = fields;
  const type = isAbsent(schemaType) ? 'AVRO' : schemaTypes.find((one) => one === schemaType);
  const references = unlessRefused(() => checkedReferences(fields['references']));
  if (typeof schema !== 'string' || type === undefined || references === undefined) return undefined;
  return {
    type,
    text: schema,
    references,
    metadata: unlessRefused(() => checkedMetadata(fields['metadata'], 'metadata')),
    ruleSet: unlessRefused(() => wellFormedRuleSet(fields['ruleSet'], 'ruleSet')),
  };
}

/** If Confluent has encrypted the metadata, it stores the hash of the plain content in `md5`. */
function storedGuid({ guid, md5 }: JsonFields): string | undefined {
  if (typeof guid === 'string') return guid;
  if (typeof md5 !== 'string') return undefined;
  const base64Url = md5.replaceAll('+', '-').replaceAll('/', '_').replace(/==$/, '');
  return isUuid(base64Url) ? uuidOfDigest(uuidToBytes(base64Url)) : undefined;
}

interface RecordParts {
  readonly key: JsonFields;
  readonly value: JsonFields | undefined;
  readonly offset: number;
  readonly characters: number;
}

function versionEntry(subject: string, { key, value, offset, characters }: RecordParts): DecodedRecord {
  const { version } = key;
  // Confluent accepts the empty subject.
  if (isAbsent(key['subject']) || !isRegistryNumber(version)) return { kind: 'damaged' };
  const content = value === undefined ? undefined : contentOf(value);
  const id = value?.['id'];
  let placed: PlacedVersion | undefined;
  if (value !== undefined && content !== undefined && isRegistryNumber(id)) {
    const { ts, deleted } = value;
    const { metadata, ruleSet } = content;
    // Empty metadata or an empty rule set changes the GUID. The content drops both, and `unknownFields` keeps them for the next record.
    const emptyParts = metadata === undefined && ruleSet === undefined ? undefined : emptyPartsOf(content);
    const unknownFields = unknownFieldsOf(value, versionFields);
    placed = {
      subject,
      version,
      id,
      guid: storedGuid(value) ?? (emptyParts && guidOf(content)),
      content: emptyParts
        ? { ...content, metadata: unlessEmpty(metadata), ruleSet: unlessEmpty(ruleSet) }
        : content,
      registeredAtMs: typeof ts === 'number' ? ts : undefined,
      isDeleted: deleted === true,
      unknownFields: emptyParts ? { ...unknownFields, ...emptyParts } : unknownFields,
      offset,
      characters,
    };
  }
  return { kind: 'version', key: versionKey(subject, version), name: subject, version, value: placed };
}

function configOf({ value, characters }: RecordParts): ScopeConfig | undefined {
  if (value === undefined) return undefined;
  const config: Record<string, unknown> = {};
  for (const [field, check] of Object.entries(configChecks)) {
    const checked = isAbsent(value[field]) ? undefined : unlessRefused(() => check(value[field], field));
    if (checked !== undefined) config[field] = checked;
  }
  return { config, unknownFields: unknownFieldsOf(value, configFields), characters };
}

/** A deletion that names no version covers all of them. */
function deletionOf({ value, offset }: RecordParts): SubjectDeletion | undefined {
  if (value === undefined) return undefined;
  const { version } = value;
  return { upToVersion: isRegistryNumber(version) && version > 0 ? version : registryLimits.number, offset };
}

/** Caudal stores its highest and skipped ids under NOOP keys, which other registries ignore (`../records.ts`). */
function noopOf({ key, value }: RecordParts): DecodedRecord {
  const { highestIdOf: context, skippedIds } = key;
  if (context === undefined && skippedIds === undefined) return { kind: 'ignored' };
  const { id, mark } = value ?? {};
  if (!isRegistryNumber(id)) return { kind: 'damaged' };
  if (typeof context === 'string') return { kind: 'highestId', context, id };
  return typeof mark === 'string' ? { kind: 'skippedIds', id, mark } : { kind: 'damaged' };
}

export function decodeRecord(record: RegistryRecord, offset: number): DecodedRecord {
  const key = parsedFields(record.key);
  if (key === undefined) return { kind: 'damaged' };
  const { keytype, subject, context, seq } = key;
  // Redpanda's brokers all write, each with the offset that it expects. A record at another offset has lost that race.
  if (typeof seq === 'number' && seq !== offset && record.value !== null) return { kind: 'ignored' };
  if (!isAbsent(subject) && typeof subject !== 'string') return { kind: 'damaged' };
  const name = qualified(subject ?? '');
  const value = parsedFields(record.value);
  const parts = { key, value, offset, characters: record.value?.length ?? 0 };
  switch (keytype) {
    case 'SCHEMA':
      return versionEntry(name, parts);
    case 'CONFIG':
      return { kind: 'config', key: scopeKey(keytype, name), name, value: configOf(parts) };
    case 'MODE': {
      const mode = registryModes.find((one) => one === value?.['mode']);
      return { kind: 'mode', key: scopeKey(keytype, name), name, value: mode };
    }
    case 'DELETE_SUBJECT':
      return { kind: 'deletion', key: scopeKey(keytype, name), name, value: deletionOf(parts) };
    case 'CONTEXT':
      if (typeof context !== 'string') return { kind: 'damaged' };
      return { kind: 'context', key: contextKey(context), name: context, value: value && true };
    case 'NOOP':
      return noopOf(parts);
    default:
      // This includes CLEAR_SUBJECT, with which Confluent forgets soft-deleted versions. Records may still have their ids.
      return { kind: 'ignored' };
  }
}

/** The id in a value that is otherwise damaged. Records may have it, so it must not be assigned again. */
export function idOfDamagedValue(value: string): number {
  const id = Number(/"id"\s*:\s*(\d{1,10})\b/.exec(value)?.[1]);
  return isRegistryNumber(id) ? id : 0;
}
