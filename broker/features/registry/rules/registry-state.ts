// The state of the schema registry: all that the records of `_schemas` say. Only `apply` changes it.
//
// The state depends only on the last record of each key, and on the order of those records. So the compacted log gives the same state
// as the whole log. The highest ids only grow, so a decision stores them before it removes a schema.

import type { RegistryMode } from '../../../../common/admin-api/schema-registry.ts';
import { assertNever } from '../../../../common/base/assert.ts';
import type { Offset } from '../../../../common/base/brand.ts';
import type { RegistryRecord } from './records.ts';
import { guidOf, isSameContent } from './schema-content.ts';
import { FewByKey, membersOf, withMember, withoutMember } from './state/few.ts';
import { KeySpellings } from './state/key-spellings.ts';
import {
  decodeRecord,
  idOfDamagedValue,
  type PlacedVersion,
  type ScopeConfig,
  type StoredEntry,
} from './state/stored-entries.ts';
import {
  isLive,
  placedVersionOf,
  StoredSubject,
  StoredSchema,
  type SchemaTraits,
  type StoredVersion,
} from './state/stored-subject.ts';
import { contextOf, defaultContext, qualified } from './subject-names.ts';

/** A version, subject, config or mode, without its stored value. */
const entryBytes = 300;

interface ContextState {
  readonly name: string;
  /** An id has several schemas only if another registry has assigned it twice, or has stored it with several GUIDs. */
  readonly schemas: FewByKey<number, StoredSchema>;
  /** The traits of schemas without references, metadata and rules. */
  readonly plainTraits: Partial<Record<SchemaTraits['type'], SchemaTraits>>;
  highestId: number;
  /** True if the log has a CONTEXT record for it. The context then exists even without schemas. */
  hasRecord: boolean;
}

/** All numbers include what is soft-deleted. */
export interface RegistryCounts {
  readonly subjects: number;
  readonly versions: number;
  readonly ids: number;
  readonly characters: number;
}

/** Of the schemas that share an id, the one of the newest live version counts. */
function rankOf(schema: StoredSchema): number {
  let rank = -Infinity;
  for (const version of membersOf(schema.versions))
    rank = Math.max(rank, isLive(version) ? version.offset : version.offset - Number.MAX_SAFE_INTEGER);
  return rank;
}

export class RegistryState {
  /** A subject without versions stays here as long as it has a record of its deletion. */
  readonly #subjects = new Map<string, StoredSubject>();
  readonly #contexts = new Map<string, ContextState>();
  readonly #byGuid = new FewByKey<string, StoredSchema>();
  /** The schemas that `#byGuid` still lacks, because their GUIDs must be computed. */
  readonly #unindexed = new Set<StoredSchema>();
  /** The keys of a schema in `#byGuid` besides its own GUID. Few schemas have any. */
  readonly #otherGuids = new Map<StoredSchema, readonly string[]>();
  /** By the version and the subject to which the schemas refer. */
  readonly #referrers = new FewByKey<string, StoredSchema>();
  readonly #configs = new Map<string, ScopeConfig>();
  readonly #modes = new Map<string, RegistryMode>();
  readonly #spellings = new KeySpellings();
  readonly #counts = { subjects: 0, versions: 0, ids: 0, characters: 0 };
  /** The result of the last call of `sortedSubjects`, and the subjects that were added since then. */
  #listing: { readonly sorted: readonly StoredSubject[]; readonly added: Set<StoredSubject> } | undefined;
  #savedCharacters = 0;
  #skippedId = 0;
  #revision = 0;
  #jumpTotal: string | undefined;

  get counts(): RegistryCounts {
    return this.#counts;
  }

  /** Estimates the memory. */
  get bytes(): number {
    const { versions, characters } = this.#counts;
    const entries = versions + this.#subjects.size + this.#configs.size + this.#modes.size;
    return entries * entryBytes + characters - this.#savedCharacters;
  }

  /** Grows with each record that may have changed the state. */
  get revision(): number {
    return this.#revision;
  }

  /** Tells for which losses of records the registry has already skipped ids (`../id-jumps.ts`). */
  get jumpTotal(): string | undefined {
    return this.#jumpTotal;
  }

  /** The id after which a new context begins. */
  get skippedId(): number {
    return this.#skippedId;
  }

  get configs(): ReadonlyMap<string, ScopeConfig> {
    return this.#configs;
  }

  get modes(): ReadonlyMap<string, RegistryMode> {
    return this.#modes;
  }

  /** Undefined unless the subject has a version, which may be soft-deleted. */
  subject(name: string): StoredSubject | undefined {
    const subject = this.#subjects.get(name);
    return subject !== undefined && subject.versions.length > 0 ? subject : undefined;
  }

  /** The array never changes. A subject in it may have no versions. */
  sortedSubjects(): readonly StoredSubject[] {
    const listing = this.#listing;
    if (listing?.added.size === 0) return listing.sorted;
    // The sort is fast if most of the array is in order.
    const sorted =
      listing === undefined
        ? [...this.#subjects.values()]
        : [
            ...listing.sorted.filter((one) => one.versions.length > 0 && !listing.added.has(one)),
            ...listing.added,
          ];
    sorted.sort((one, other) => (one.name < other.name ? -1 : 1));
    this.#listing = { sorted, added: new Set() };
    return sorted;
  }

  schema(context: string, id: number): StoredSchema | undefined {
    let best: StoredSchema | undefined;
    for (const schema of this.#contexts.get(context)?.schemas.get(id) ?? [])
      if (best === undefined || rankOf(schema) > rankOf(best)) best = schema;
    return best;
  }

  /** The versions that have the id and the content of a schema, whatever GUID their records have. */
  *versionsOf(schema: StoredSchema): Iterable<StoredVersion> {
    for (const equal of this.#equalSchemas(schema)) yield* membersOf(equal.versions);
  }

  /** Like `versionsOf`, but only for one subject. */
  versionsIn(name: string, schema: StoredSchema): StoredVersion[] {
    const subject = this.subject(name);
    if (subject === undefined) return [];
    return this.#equalSchemas(schema).flatMap((equal) => subject.versionsWith(equal));
  }

  #equalSchemas(schema: StoredSchema): StoredSchema[] {
    const ofId = this.#contexts.get(schema.context)?.schemas.get(schema.id) ?? [];
    return [...ofId].filter((one) => one === schema || isSameContent(one, schema));
  }

  get hasUnindexedGuids(): boolean {
    return this.#unindexed.size > 0;
  }

  /** Computes missing GUIDs, for schemas of about this many characters. No answer of the state changes by that. */
  indexGuids(charactersMax: number): void {
    let characters = 0;
    for (const schema of this.#unindexed) {
      if (characters >= charactersMax) return;
      characters += schema.characters;
      this.#unindexed.delete(schema);
      const others = schema.otherGuids();
      if (others.length > 0) this.#otherGuids.set(schema, others);
      for (const guid of [schema.guid, ...others]) this.#byGuid.add(guid, schema);
    }
  }

  /**
   * Also finds the schemas whose content has this GUID in another registry or release. Sorted by context and id. It computes all missing
   * GUIDs, so a caller that can wait first calls `indexGuids` in slices.
   */
  schemasOfGuid(guid: string): StoredSchema[] {
    this.indexGuids(Infinity);
    return [...this.#byGuid.get(guid)].sort((one, other) => {
      if (one.context === other.context) return one.id - other.id;
      return one.context < other.context ? -1 : 1;
    });
  }

  /** The versions that refer directly to a version, with the soft-deleted ones. */
  *referrers({ subject, version }: StoredVersion): Iterable<StoredVersion> {
    for (const schema of this.#referrers.get(`${version} ${subject.name}`)) yield* membersOf(schema.versions);
  }

  /** True if a stored schema refers to this version, which need not exist. */
  hasReferrers(subject: string, version: number): boolean {
    return this.#referrers.has(`${version} ${subject}`);
  }

  highestId(context: string): number {
    return Math.max(this.#skippedId, this.#contexts.get(context)?.highestId ?? 0);
  }

  /** The contexts that exist, and the deleted ones that have assigned an id. */
  knownContexts(): string[] {
    return [...this.#contexts.values()]
      .filter(({ name, highestId }) => highestId > 0 || this.hasContext(name))
      .map(({ name }) => name);
  }

  hasContext(name: string): boolean {
    return name === defaultContext || this.#contexts.get(name)?.hasRecord === true || this.hasSchemasIn(name);
  }

  hasSchemasIn(context: string): boolean {
    return (this.#contexts.get(context)?.schemas.size ?? 0) > 0;
  }

  /** The records that remove a key, also where another registry has written its JSON differently (`state/key-spellings.ts`). */
  tombstones(key: string): RegistryRecord[] {
    return this.#spellings.tombstones(key);
  }

  /** Accepts any record. */
  apply(record: RegistryRecord, offset: Offset): 'applied' | 'ignored' | 'damaged' {
    const decoded = decodeRecord(record, offset);
    if (decoded.kind === 'ignored' || decoded.kind === 'damaged') return decoded.kind;
    this.#revision++;
    if (decoded.kind === 'highestId') this.#raiseHighestId(decoded.context, decoded.id);
    else if (decoded.kind === 'skippedIds') {
      this.#skippedId = Math.max(this.#skippedId, decoded.id);
      this.#jumpTotal = decoded.mark;
    } else {
      this.#put(this.#spellings.note(record.key, decoded, this.#currentEntry), offset);
      if (decoded.value !== undefined || record.value === null) return 'applied';
      if (decoded.kind === 'version')
        this.#raiseHighestId(contextOf(decoded.name), idOfDamagedValue(record.value));
      return 'damaged';
    }
    return 'applied';
  }

  readonly #currentEntry = (entry: StoredEntry): StoredEntry => {
    const { name } = entry;
    switch (entry.kind) {
      case 'version': {
        const stored = this.#subjects.get(name)?.version(entry.version);
        return { ...entry, value: stored && placedVersionOf(stored) };
      }
      case 'config':
        return { ...entry, value: this.#configs.get(name) };
      case 'mode':
        return { ...entry, value: this.#modes.get(name) };
      case 'deletion':
        return { ...entry, value: this.#subjects.get(name)?.deletion };
      case 'context':
        return { ...entry, value: this.#contexts.get(name)?.hasRecord === true ? true : undefined };
      default:
        return assertNever(entry);
    }
  };

  #put(entry: StoredEntry, offset: Offset): void {
    const { name } = entry;
    if (entry.kind === 'config') {
      this.#counts.characters += (entry.value?.characters ?? 0) - (this.#configs.get(name)?.characters ?? 0);
      if (entry.value === undefined) this.#configs.delete(name);
      else this.#configs.set(name, entry.value);
    } else if (entry.kind === 'mode') {
      if (entry.value === undefined) this.#modes.delete(name);
      else this.#modes.set(name, entry.value);
    } else if (entry.kind === 'context') {
      this.#context(name).hasRecord = entry.value !== undefined;
    } else {
      const subject = this.#subjects.get(name) ?? new StoredSubject(name);
      if (entry.kind === 'deletion') subject.deletion = entry.value;
      else this.#putVersion(subject, entry.version, entry.value);
      subject.changedAt = offset;
      if (subject.versions.length === 0 && subject.deletion === undefined) this.#forget(subject);
      else this.#subjects.set(name, subject);
    }
  }

  #forget(subject: StoredSubject): void {
    this.#subjects.delete(subject.name);
    this.#listing?.added.delete(subject);
  }

  #putVersion(subject: StoredSubject, version: number, placed: PlacedVersion | undefined): void {
    const countBefore = subject.versions.length;
    const old = subject.version(version);
    if (placed !== undefined) {
      const schema = this.#schemaFor(placed, subject.versions.at(-1)?.schema);
      const { offset, registeredAtMs, isDeleted: hasDeletedFlag, unknownFields } = placed;
      const stored = { subject, version, schema, offset, registeredAtMs, hasDeletedFlag, unknownFields };
      subject.put(stored);
      schema.versions = withMember(schema.versions, stored);
      if (countBefore === 0) this.#listing?.added.add(subject);
    } else if (old !== undefined) subject.remove(old);
    if (old !== undefined) {
      old.schema.versions = withoutMember(old.schema.versions, old);
      if (old.schema.versions === undefined) this.#removeSchema(old.schema);
    }
    this.#counts.versions += subject.versions.length - countBefore;
    this.#counts.subjects += Math.sign(subject.versions.length) - Math.sign(countBefore);
  }

  #schemaFor(placed: PlacedVersion, similar: StoredSchema | undefined): StoredSchema {
    const { subject, id, guid, content } = placed;
    const { name: context, schemas, plainTraits } = this.#context(contextOf(subject));
    for (const known of schemas.get(id))
      if (isSameContent(known, content) && known.guid === (guid ?? guidOf(content))) return known;
    const { type, references, metadata, ruleSet } = content;
    let traits: SchemaTraits = { context, type, references, metadata, ruleSet };
    const hasContract = metadata !== undefined || ruleSet !== undefined;
    if (references.length === 0 && !hasContract) traits = plainTraits[type] ??= traits;
    const schema = new StoredSchema(placed, traits, similar);
    this.#index(schema, 'add');
    // The unknown fields include `md5` and empty parts, which change the GUID.
    if (guid === undefined || hasContract || placed.unknownFields !== undefined) this.#unindexed.add(schema);
    else this.#byGuid.add(guid, schema);
    this.#raiseHighestId(context, id);
    return schema;
  }

  #removeSchema(schema: StoredSchema): void {
    this.#index(schema, 'delete');
    if (this.#unindexed.delete(schema)) return;
    for (const guid of [schema.guid, ...(this.#otherGuids.get(schema) ?? [])])
      this.#byGuid.delete(guid, schema);
    this.#otherGuids.delete(schema);
  }

  #index(schema: StoredSchema, action: 'add' | 'delete'): void {
    const { schemas } = this.#context(schema.context);
    const idsBefore = schemas.size;
    schemas[action](schema.id, schema);
    for (const { subject, version } of schema.references)
      this.#referrers[action](`${version} ${qualified(subject, schema.context)}`, schema);
    this.#counts.ids += schemas.size - idsBefore;
    this.#counts.characters += action === 'add' ? schema.characters : -schema.characters;
    this.#savedCharacters += action === 'add' ? schema.savedCharacters : -schema.savedCharacters;
  }

  #raiseHighestId(name: string, id: number): void {
    const context = this.#context(name);
    context.highestId = Math.max(context.highestId, id);
  }

  #context(name: string): ContextState {
    let context = this.#contexts.get(name);
    if (context === undefined) {
      context = { name, schemas: new FewByKey(), plainTraits: {}, highestId: 0, hasRecord: false };
      this.#contexts.set(name, context);
    }
    return context;
  }
}
