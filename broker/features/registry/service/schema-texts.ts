// Sends schemas to the checks, and remembers their forms. A stored text may come from another registry, which prints schemas in its
// own way. So a lookup that finds no equal text compares forms. The versions of a subject are parsed for that once, at its first lookup.
//
// The *checks* parse, print and compare schemas in a worker thread. A schema has two *forms*. The canonical text is equal for all ways to
// write the schema. The normalized text also hides differences of order that have no meaning.

import type { Logger } from '../../../../common/port/logger.ts';
import type {
  CheckResult,
  PrintedForm,
  SchemaChecks,
  SchemaFormat,
  SchemaForms,
  WholeSchema,
} from '../../../../common/port/schema-checks.ts';
import { RegistryRefusal } from '../rules/refusal.ts';
import type { RegistryState } from '../rules/registry-state.ts';
import { resolveReferences } from '../rules/api/references.ts';
import { digestOf, type SchemaContent } from '../rules/schema-content.ts';
import { FewByKey } from '../rules/state/few.ts';
import type { StoredSchema, StoredSubject } from '../rules/state/stored-subject.ts';

export type RegistryChecks = Pick<SchemaChecks, 'parse' | 'format' | 'compare'>;

interface StoredForms {
  /** Undefined if the stored text is canonical, as it is unless another registry has printed it. */
  readonly canonical: string | undefined;
  readonly normalizedDigest: string;
  /** False if a Protobuf message has other indexes in the normalized text. */
  readonly hasNormalizedIndexes: boolean;
  /** Of an Avro schema with references: the digest of the text that includes them. Generated classes have that text. */
  readonly resolvedDigest: string | undefined;
  readonly resolvedNormalizedDigest: string | undefined;
}

/** The schemas of one subject, by the digests of their forms. It is built again when `rewrites` of the subject has changed. */
interface FormIndex {
  readonly rewrites: number;
  readonly schemas: FewByKey<string, StoredSchema>;
  /** The number of versions that are in the index. */
  length: number;
}

const unresolved = { resolvedDigest: undefined, resolvedNormalizedDigest: undefined };
const formats: readonly SchemaFormat[] = ['serialized', 'resolved', 'ignore_extensions'];
/** Limits the cache of the texts that clients have sent. Each entry also counts for its own size. */
const recentCharactersMax = 2_000_000;
const recentEntryCharacters = 200;
/** A subject with fewer versions is searched without a lasting index. */
const indexedVersionsMin = 16;

const keepsIndexes = ({ countsMapEntries, canonical, normalized }: SchemaForms): boolean =>
  countsMapEntries !== true || canonical === normalized;

/** Adds the texts of all direct and indirect references, so that the checks need no state. */
export function wholeSchemaOf(state: RegistryState, context: string, content: SchemaContent): WholeSchema {
  const references = resolveReferences(state, context, content);
  return {
    type: content.type,
    text: content.text,
    references: references.map(({ name, target }) => ({ name, text: target.schema.text })),
  };
}

/** A stored schema lacks a reference if it is soft-deleted, and the reference was then deleted permanently. */
export function wholeStoredSchema(state: RegistryState, schema: StoredSchema): CheckResult<WholeSchema> {
  try {
    return { kind: 'done', value: wholeSchemaOf(state, schema.context, schema) };
  } catch (error) {
    if (error instanceof RegistryRefusal) return { kind: 'invalid', message: error.message };
    throw error;
  }
}

/** Each statement of a .proto text has a semicolon or a brace, and a descriptor in base64 has neither. */
export const isDescriptor = ({ type, text }: Pick<WholeSchema, 'type' | 'text'>): boolean =>
  type === 'PROTOBUF' && !/[;{]/.test(text);

const guessedCharactersMax = 4096;

/** A request without `schemaType` means Avro, and the message of Avro's parser does not show that mistake. */
function typeHint({ type, text }: WholeSchema): string {
  const start = text.slice(0, guessedCharactersMax);
  if (type !== 'AVRO' || start.includes('"fields"')) return '';
  const hint = (other: string): string => `. It was read as Avro. Does it need "schemaType": "${other}"?`;
  if (/"\$schema"|"type"\s*:\s*"object"/.test(start)) return hint('JSON');
  return /\bsyntax\s*=|\bmessage\s+\w+\s*\{/.test(start) ? hint('PROTOBUF') : '';
}

export const busyRefusal = (message: string): RegistryRefusal =>
  new RegistryRefusal('timeout', `The schema cannot be checked now: ${message}. Try again.`);

/** The refusal of a schema that only an import may store. */
export class ImportableRefusal extends RegistryRefusal {}

export class SchemaTexts {
  readonly checks: RegistryChecks;
  readonly #logger: Logger;
  readonly #stored = new WeakMap<StoredSchema, StoredForms | 'invalid'>();
  readonly #indexes = new WeakMap<StoredSubject, FormIndex>();
  /** Only a lookup that has found nothing else needs them. Undefined for a schema that does not parse. */
  readonly #javaDigests = {
    java: new WeakMap<StoredSchema, string | undefined>(),
    'java-normalized': new WeakMap<StoredSchema, string | undefined>(),
  };
  /** Each instance of an application sends the same text. Only schemas without references are kept. */
  readonly #recent = new Map<string, SchemaForms>();
  #recentCharacters = 0;

  constructor(checks: RegistryChecks, logger: Logger) {
    this.checks = checks;
    this.#logger = logger;
  }

  /** Parses a schema that a client has sent. */
  async forms(whole: WholeSchema): Promise<SchemaForms> {
    const key = whole.references.length === 0 ? `${whole.type} ${whole.text}` : undefined;
    const known = key === undefined ? undefined : this.#recent.get(key);
    if (known !== undefined) return known;
    const result = await this.checks.parse(whole);
    if (result.kind === 'unavailable') throw busyRefusal(result.message);
    if (result.kind !== 'done') {
      const Refusal = result.isImportable === true ? ImportableRefusal : RegistryRefusal;
      throw new Refusal('invalidSchema', `Invalid schema: ${result.message}${typeHint(whole)}`);
    }
    if (key !== undefined) this.#remember(key, result.value);
    return result.value;
  }

  #remember(key: string, forms: SchemaForms): void {
    const characters = recentEntryCharacters + key.length + forms.canonical.length + forms.normalized.length;
    if (this.#recentCharacters + characters > recentCharactersMax) {
      this.#recent.clear();
      this.#recentCharacters = 0;
    }
    if (characters > recentCharactersMax) return;
    this.#recent.set(key, forms);
    this.#recentCharacters += characters;
  }

  /** Saves the parse of a schema that was just registered with this canonical text. */
  noteRegistered(schema: StoredSchema, forms: SchemaForms): void {
    if (schema.text !== forms.canonical || schema.references.length > 0) return;
    const normalizedDigest = digestOf([forms.normalized]);
    this.#stored.set(schema, {
      canonical: undefined,
      normalizedDigest,
      hasNormalizedIndexes: keepsIndexes(forms),
      ...unresolved,
    });
  }

  /** An unknown format gives the stored text, and so does a schema that does not parse. */
  async formatted(state: RegistryState, schema: StoredSchema, asked: string | undefined): Promise<string> {
    const format = formats.find((one) => one === asked?.toLowerCase());
    if (format === undefined) return schema.text;
    const whole = wholeStoredSchema(state, schema);
    const result = whole.kind === 'done' ? await this.checks.format(whole.value, format) : whole;
    if (result.kind === 'unavailable') throw busyRefusal(result.message);
    return result.kind === 'done' ? result.value : schema.text;
  }

  async #parseStored(state: RegistryState, schema: StoredSchema): Promise<SchemaForms | undefined> {
    const whole = wholeStoredSchema(state, schema);
    if (whole.kind !== 'done') return undefined;
    const result = await this.checks.parse(whole.value);
    if (result.kind === 'done') return result.value;
    if (result.kind === 'unavailable') throw busyRefusal(result.message);
    this.#stored.set(schema, 'invalid');
    const { context, id } = schema;
    this.#logger.warn('a stored schema does not parse, and is served as it is', {
      context,
      id,
      reason: result.message,
    });
    return undefined;
  }

  /** Undefined if the schema does not parse. */
  async storedForms(state: RegistryState, schema: StoredSchema): Promise<StoredForms | undefined> {
    const known = this.#stored.get(schema);
    if (known !== undefined) return known === 'invalid' ? undefined : known;
    const parsed = await this.#parseStored(state, schema);
    if (parsed === undefined) return undefined;
    const canResolve = schema.type === 'AVRO' && schema.references.length > 0;
    const forms = {
      canonical: parsed.canonical === schema.text ? undefined : parsed.canonical,
      normalizedDigest: digestOf([parsed.normalized]),
      hasNormalizedIndexes: keepsIndexes(parsed),
      ...(canResolve ? await this.#resolvedDigests(state, schema) : unresolved),
    };
    this.#stored.set(schema, forms);
    return forms;
  }

  async #resolvedDigests(
    state: RegistryState,
    schema: StoredSchema,
  ): Promise<Pick<StoredForms, keyof typeof unresolved>> {
    const text = await this.formatted(state, schema, 'resolved');
    const result = await this.checks.parse({ type: 'AVRO', text, references: [] });
    if (result.kind === 'unavailable') throw busyRefusal(result.message);
    return {
      resolvedDigest: digestOf([text]),
      resolvedNormalizedDigest: result.kind === 'done' ? digestOf([result.value.normalized]) : undefined,
    };
  }

  /** Undefined if the schema does not parse. */
  async #digestOf(whole: WholeSchema, form: PrintedForm): Promise<string | undefined> {
    const result = await this.checks.format(whole, form);
    if (result.kind === 'unavailable') throw busyRefusal(result.message);
    return result.kind === 'done' ? digestOf([result.value]) : undefined;
  }

  /** Finds the schemas of a subject that differ from `whole` only in what Java's printer changes. */
  async schemasEqualInJava(
    state: RegistryState,
    subject: StoredSubject,
    whole: WholeSchema,
    normalize: boolean,
  ): Promise<StoredSchema[]> {
    // The canonical text of Avro is already that of Java.
    if (whole.type === 'AVRO' && !normalize) return [];
    // Java looks up texts. Python sends a descriptor, and its indexes count the entries of maps, so the place of a map matters.
    if (isDescriptor(whole)) return [];
    const form = normalize ? 'java-normalized' : 'java';
    const wanted = await this.#digestOf(whole, form);
    if (wanted === undefined) return [];
    // Only the proposal loses defaults. Otherwise it would equal a version with another default.
    if (whole.type === 'AVRO') return [...(await this.#indexOf(state, subject)).schemas.get(wanted)];
    const digests = this.#javaDigests[form];
    const found: StoredSchema[] = [];
    for (const { schema } of subject.versions.slice()) {
      if (schema.type !== whole.type) continue;
      if (!digests.has(schema)) {
        const stored = wholeStoredSchema(state, schema);
        if (stored.kind === 'done') digests.set(schema, await this.#digestOf(stored.value, form));
      }
      if (digests.get(schema) === wanted) found.push(schema);
    }
    return found;
  }

  async #indexOf(state: RegistryState, subject: StoredSubject): Promise<FormIndex> {
    let index = this.#indexes.get(subject);
    for (;;) {
      if (index?.rewrites !== subject.rewrites) {
        index = { rewrites: subject.rewrites, schemas: new FewByKey(), length: 0 };
        if (subject.versions.length >= indexedVersionsMin) this.#indexes.set(subject, index);
      }
      const position = index.length;
      const schema = subject.versions[position]?.schema;
      if (schema === undefined) return index;
      const forms = await this.storedForms(state, schema);
      // Another lookup may have added this version meanwhile.
      if (index.length !== position) continue;
      index.length++;
      if (forms === undefined) continue;
      for (const digest of new Set([
        forms.normalizedDigest,
        forms.resolvedDigest,
        forms.resolvedNormalizedDigest,
      ]))
        if (digest !== undefined) index.schemas.add(digest, schema);
    }
  }

  /**
   * Finds the schemas of a subject that have the given forms. `spelled` have the same canonical text, or with `normalize` the same
   * normalized one. `resolved` have it when their references are included.
   */
  async schemasWithForms(
    state: RegistryState,
    subject: StoredSubject,
    forms: SchemaForms,
    normalize: boolean,
  ): Promise<{ spelled: StoredSchema[]; resolved: StoredSchema[] }> {
    const { schemas } = await this.#indexOf(state, subject);
    const normalizedDigest = digestOf([forms.normalized]);
    const canonicalDigest =
      forms.canonical === forms.normalized ? normalizedDigest : digestOf([forms.canonical]);
    const having = (
      digest: string,
      fits: (stored: StoredForms, schema: StoredSchema) => boolean,
    ): StoredSchema[] =>
      [...schemas.get(digest)].filter((schema) => {
        const stored = this.#stored.get(schema);
        return typeof stored === 'object' && fits(stored, schema);
      });
    return {
      spelled: having(
        normalizedDigest,
        ({ canonical }, { text }) => normalize || (canonical ?? text) === forms.canonical,
      ),
      resolved: normalize
        ? having(normalizedDigest, (stored) => stored.resolvedNormalizedDigest === normalizedDigest)
        : having(canonicalDigest, (stored) => stored.resolvedDigest === canonicalDigest),
    };
  }
}
