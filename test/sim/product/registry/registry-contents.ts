/** What a registry has after some records of `_schemas`. It shares no code with the product, and it never sees a compacted log. */
import { Violation } from '../../../support/violation.ts';
import { canRead, contextOf, isImported, meaningOf, type SchemaBody } from './sample-schemas.ts';

export interface Version extends SchemaBody {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly deleted: boolean;
}

interface RecordKey {
  readonly keytype: string;
  readonly subject: string | null;
  readonly version: number;
}

/** Each context has its own ids. */
export const idKey = (subject: string, id: number): string => `${contextOf(subject)}${id}`;

const nameOf = ({ subject, version }: Pick<RecordKey, 'subject' | 'version'>): string =>
  `version ${version} of ${subject}`;

/** Returns undefined for a tombstone, and for records of other types. */
export function versionIn(key: string, value: string | null): Version | undefined {
  const isVersion = (JSON.parse(key) as RecordKey).keytype === 'SCHEMA' && value !== null;
  return isVersion ? (JSON.parse(value) as Version) : undefined;
}

export class RegistryContents {
  readonly #versions: Map<string, Version>;
  /** By subject, or by the prefix of a context. */
  readonly #levels: Map<string, string>;
  readonly #modes: Map<string, string>;

  /** Copies `source`, or begins empty. */
  constructor(source?: RegistryContents) {
    this.#versions = new Map(source && source.#versions);
    this.#levels = new Map(source && source.#levels);
    this.#modes = new Map(source && source.#modes);
  }

  get all(): Version[] {
    return [...this.#versions.values()];
  }

  /** In ascending order, with the soft-deleted ones. */
  versionsOf(subject: string): Version[] {
    return this.all
      .filter((one) => one.subject === subject)
      .sort((one, other) => one.version - other.version);
  }

  liveVersionsOf(subject: string): Version[] {
    return this.versionsOf(subject).filter(({ deleted }) => !deleted);
  }

  version(subject: string, version: number): Version | undefined {
    return this.#versions.get(nameOf({ subject, version }));
  }

  withId(context: string, id: number): Version | undefined {
    return this.#versions.values().find((one) => one.id === id && contextOf(one.subject) === context);
  }

  levelOf(subject: string): string {
    return this.#levels.get(subject) ?? this.#levels.get(contextOf(subject)) ?? 'BACKWARD';
  }

  modeOf(subject: string): string {
    return this.#modes.get(subject) ?? 'READWRITE';
  }

  apply(keyText: string, valueText: string | null): void {
    const key = JSON.parse(keyText) as RecordKey;
    const subject = key.subject ?? '';
    const value: unknown = JSON.parse(valueText ?? 'null');
    if (key.keytype === 'SCHEMA') put(this.#versions, nameOf(key), value as Version | null);
    else if (key.keytype === 'CONFIG')
      put(this.#levels, subject, (value as { compatibilityLevel: string } | null)?.compatibilityLevel);
    else if (key.keytype === 'MODE') put(this.#modes, subject, (value as { mode: string } | null)?.mode);
    else if (key.keytype === 'DELETE_SUBJECT' && value !== null)
      for (const version of this.versionsOf(subject))
        this.#versions.set(nameOf(version), { ...version, deleted: true });
  }

  /** Call it before the record of a live version is applied. */
  checkNewVersion(added: Version): void {
    const { subject } = added;
    const old = this.version(subject, added.version);
    if (old !== undefined && old.id !== added.id) throw new Violation(`${nameOf(added)} is overwritten`);
    const mode = this.modeOf(subject);
    if (mode !== (isImported(added) ? 'IMPORT' : 'READWRITE'))
      throw new Violation(`${nameOf(added)} is stored in the mode ${mode}`);
    const conflict = isImported(added) ? undefined : this.conflictOf(subject, added);
    if (conflict !== undefined)
      throw new Violation(
        `${nameOf(added)} breaks the level ${this.levelOf(subject)}: ${meaningOf(added)} follows ${meaningOf(conflict)}`,
      );
  }

  /** Returns a version because of which the subject must refuse the schema. */
  conflictOf(subject: string, schema: SchemaBody): Version | undefined {
    const level = this.levelOf(subject);
    const live = this.liveVersionsOf(subject);
    const isBackward = /^(BACKWARD|FULL)/.test(level);
    const isForward = /^(FORWARD|FULL)/.test(level);
    return (level.endsWith('_TRANSITIVE') ? live : live.slice(-1)).find(
      (earlier) => (isBackward && !canRead(schema, earlier)) || (isForward && !canRead(earlier, schema)),
    );
  }

  checkReferences(): void {
    for (const referrer of this.#versions.values()) {
      if (referrer.deleted) continue;
      for (const { subject, version } of referrer.references ?? [])
        if (this.version(contextOf(referrer.subject) + subject, version)?.deleted !== false)
          throw new Violation(
            `the live ${nameOf(referrer)} refers to the deleted ${nameOf({ subject, version })}`,
          );
    }
  }
}

function put<Value>(map: Map<string, Value>, key: string, value: Value | null | undefined): void {
  if (value === null || value === undefined) map.delete(key);
  else map.set(key, value);
}
