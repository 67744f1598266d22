// A subject with its versions, and the schemas that they name. Only `RegistryState` changes them.

import type { JsonFields } from '../contracts.ts';
import { computedGuidsOf, guidOf, type SchemaContent } from '../schema-content.ts';
import { membersOf, sizeOfFew, type Few } from './few.ts';
import { sharedText, wholeText, type SharedText } from './shared-text.ts';
import type { PlacedVersion, SubjectDeletion } from './stored-entries.ts';

/** The parts of a schema that most schemas of a context have in common, so they share one object. */
export interface SchemaTraits extends Omit<SchemaContent, 'text'> {
  readonly context: string;
}

/** The content of an id. It exists as long as a version has it, also a soft-deleted one. */
export class StoredSchema implements SchemaContent {
  readonly id: number;
  /** The length of its stored value. */
  readonly characters: number;
  versions: Few<StoredVersion>;
  #guid: string | undefined;
  readonly #traits: SchemaTraits;
  readonly #text: SharedText;

  /** `similar` is a schema whose text probably has much in common with this one. */
  constructor(placed: PlacedVersion, traits: SchemaTraits, similar: StoredSchema | undefined) {
    this.id = placed.id;
    this.#guid = placed.guid;
    this.characters = placed.characters;
    this.#traits = traits;
    this.#text = sharedText(placed.content.text, similar && similar.#text);
  }

  /** If the record has none, it is computed when it is first needed. */
  get guid(): string {
    this.#guid ??= guidOf(this);
    return this.#guid;
  }

  /** The GUIDs that records may have for this schema besides its own. */
  otherGuids(): string[] {
    const computed = computedGuidsOf(this);
    this.#guid ??= computed[0];
    return computed.filter((guid) => guid !== this.#guid);
  }

  /** The part of `characters` that takes no memory, because another schema has the same text there. */
  get savedCharacters(): number {
    if (typeof this.#text === 'string') return 0;
    const { headLength, middle, tailLength } = this.#text;
    const hasContract = this.metadata !== undefined || this.ruleSet !== undefined;
    // The stored value has escapes too. 200 characters stand for the objects of the edit.
    return hasContract ? headLength + tailLength : this.characters - middle.length - 200;
  }

  get text(): string {
    return wholeText(this.#text);
  }

  get context(): SchemaTraits['context'] {
    return this.#traits.context;
  }

  get type(): SchemaTraits['type'] {
    return this.#traits.type;
  }

  get references(): SchemaTraits['references'] {
    return this.#traits.references;
  }

  get metadata(): SchemaTraits['metadata'] {
    return this.#traits.metadata;
  }

  get ruleSet(): SchemaTraits['ruleSet'] {
    return this.#traits.ruleSet;
  }
}

export interface StoredVersion {
  readonly subject: StoredSubject;
  readonly version: number;
  readonly schema: StoredSchema;
  readonly offset: number;
  readonly registeredAtMs: number | undefined;
  /** The flag of its own record. Use `isLive`, which also knows the deletion of the subject. */
  readonly hasDeletedFlag: boolean;
  readonly unknownFields: JsonFields | undefined;
}

/** True unless the version is soft-deleted: by its own record, or by a later deletion of its subject that covers its number. */
export function isLive({ hasDeletedFlag, subject, version, offset }: StoredVersion): boolean {
  const { deletion } = subject;
  return (
    !hasDeletedFlag && (deletion === undefined || deletion.offset < offset || deletion.upToVersion < version)
  );
}

export function placedVersionOf(stored: StoredVersion): PlacedVersion & { readonly guid: string } {
  const { subject, version, schema, offset, registeredAtMs, unknownFields } = stored;
  const { id, guid, characters } = schema;
  return {
    subject: subject.name,
    version,
    id,
    guid,
    content: schema,
    registeredAtMs,
    isDeleted: stored.hasDeletedFlag,
    unknownFields,
    offset,
    characters,
  };
}

export class StoredSubject {
  readonly name: string;
  deletion: SubjectDeletion | undefined;
  /** The offset of the last record that has changed a version. */
  changedAt = -1;
  /** Counts the changes other than a new highest version. While it stays the same, `versions` only grows at its end. */
  rewrites = 0;
  #versions: StoredVersion[] = [];

  constructor(name: string) {
    this.name = name;
  }

  /** In ascending order, with the soft-deleted ones. */
  get versions(): readonly StoredVersion[] {
    return this.#versions;
  }

  get latest(): StoredVersion | undefined {
    return this.#versions.findLast(isLive);
  }

  version(version: number): StoredVersion | undefined {
    const found = this.#versions[this.#indexOf(version)];
    return found?.version === version ? found : undefined;
  }

  /** Searches the shorter list: a schema can have thousands of subjects, and a subject thousands of versions. */
  versionsWith(schema: StoredSchema): StoredVersion[] {
    if (this.#versions.length <= sizeOfFew(schema.versions))
      return this.#versions.filter((one) => one.schema === schema);
    return [...membersOf(schema.versions)].filter((one) => one.subject === this);
  }

  /** Adds the version, or replaces the one with its number. */
  put(stored: StoredVersion): void {
    const index = this.#indexOf(stored.version);
    const next = this.#versions[index];
    if (next !== undefined) {
      this.#versions.splice(index, next.version === stored.version ? 1 : 0, stored);
      this.rewrites++;
    } else if (index < 16) {
      // `push` would reserve room for 16 more versions, and most subjects have only a few.
      this.#versions = this.#versions.concat(stored);
    } else this.#versions.push(stored);
  }

  remove(stored: StoredVersion): void {
    this.#versions.splice(this.#indexOf(stored.version), 1);
    this.rewrites++;
  }

  /** The index of the first version that is not lower. */
  #indexOf(version: number): number {
    let low = 0;
    let high = this.#versions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#versions[middle]!.version < version) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
