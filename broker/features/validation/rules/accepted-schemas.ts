// The schemas that one field of one topic accepts. Only accepted schemas are cached, and every change of the registry empties the cache.
// So a new schema is accepted at once, and a schema that is deleted permanently is refused at once.
//
// A *field* is the key or the value. If its subject is named after the record type, the schema must be parsed first. The verdict
// `needs-types` asks the caller for that.

import { assert } from '../../../../common/base/assert.ts';
import type { ValidationCause } from '../../../../common/admin-api/validation-report.ts';
import type { RecordType, WholeSchema } from '../../../../common/port/schema-checks.ts';
import type { FieldRules } from './field-rules.ts';
import type { SchemaDirectory } from '../../registry/rules/schema-directory.ts';
import type { SchemaIdCursor } from './schema-id-cursor.ts';

export interface AcceptedSchema {
  readonly kind: 'accepted';
  readonly schema: WholeSchema;
  readonly guid: Uint8Array | undefined;
  /**
   * Defined if only some messages of a Protobuf schema are accepted: those whose name is a subject that has the schema. A schema can have
   * 100,000 messages, so each one is looked up at its first record.
   */
  readonly messages: { readonly all: TypesByIndexes; readonly accepted: RecordType[] } | undefined;
}

/** The key has the message indexes, joined by commas. Two ways to count can give two messages the same indexes. */
export type TypesByIndexes = ReadonlyMap<string, readonly RecordType[]>;

export type SchemaVerdict =
  | AcceptedSchema
  | { readonly kind: 'wrong'; readonly cause: ValidationCause; readonly problem: string }
  | { readonly kind: 'needs-types'; readonly schema: WholeSchema };

const cachedMax = 1_000;

export class AcceptedSchemas {
  readonly rules: FieldRules;
  readonly #directory: SchemaDirectory;
  readonly #recordTypes: WeakMap<WholeSchema, TypesByIndexes>;
  readonly #byId = new Map<number, AcceptedSchema>();
  /** The key is the start of the GUID. */
  readonly #byGuid = new Map<number, AcceptedSchema>();
  #revision = -1;

  /** The caller adds to `recordTypes` after the verdict `needs-types`. */
  constructor(
    rules: FieldRules,
    directory: SchemaDirectory,
    recordTypes: WeakMap<WholeSchema, TypesByIndexes>,
  ) {
    this.rules = rules;
    this.#directory = directory;
    this.#recordTypes = recordTypes;
  }

  /** Call it in each turn before `verdictOn`. */
  refresh(): void {
    const revision = this.#directory.revision();
    if (revision === this.#revision) return;
    this.#revision = revision;
    this.#byId.clear();
    this.#byGuid.clear();
  }

  verdictOn(id: SchemaIdCursor): SchemaVerdict {
    const cache = id.guidAt < 0 ? this.#byId : this.#byGuid;
    let accepted = cache.get(id.number);
    if (accepted === undefined || (accepted.guid !== undefined && !id.hasGuid(accepted.guid))) {
      const verdict = this.#lookUp(id);
      if (verdict.kind !== 'accepted') return verdict;
      assert(this.#revision === this.#directory.revision(), 'each change of the registry empties the cache');
      if (cache.size >= cachedMax) cache.clear();
      cache.set(id.number, verdict);
      accepted = verdict;
    }
    const { messages } = accepted;
    if (messages === undefined) return accepted;
    for (const { indexes } of messages.accepted) if (id.hasIndexes(indexes)) return accepted;
    const type = this.#registeredType(id, messages.all.get(id.indexes()?.join() ?? ''));
    if (type === undefined) return this.#wrongSubject(id);
    messages.accepted.push(type);
    return accepted;
  }

  #registeredType(id: SchemaIdCursor, types: readonly RecordType[] = []): RecordType | undefined {
    return types.find(({ name }) => this.#directory.belongsTo(this.rules.subject + name, id.handle()));
  }

  /** The message does not have the name of the type, because the producer may lack the right to read the schema. */
  #wrongSubject(id: SchemaIdCursor): SchemaVerdict {
    const { subject, appendsRecordName } = this.rules;
    const wanted = appendsRecordName ? `${subject}NAME, where NAME is its record type` : subject;
    const problem = `has the schema id ${id.handle()}, which is not registered under the subject ${wanted}`;
    return { kind: 'wrong', cause: 'wrong-subject', problem };
  }

  #lookUp(id: SchemaIdCursor): SchemaVerdict {
    const { context, subject, appendsRecordName } = this.rules;
    const handle = id.handle();
    const guid = id.guidAt < 0 ? undefined : id.guid();
    const schema = this.#directory.schemaOf(context, handle);
    if (schema === undefined) {
      const place = context === '' ? 'the registry' : `the context ${context.slice(1, -1)}`;
      return {
        kind: 'wrong',
        cause: 'unknown-id',
        problem: `has the schema id ${handle}, which ${place} does not have`,
      };
    }
    const accepted = { kind: 'accepted', schema, guid, messages: undefined } as const;
    if (!appendsRecordName)
      return this.#directory.belongsTo(subject, handle) ? accepted : this.#wrongSubject(id);
    const all = this.#recordTypes.get(schema);
    if (all === undefined) return { kind: 'needs-types', schema };
    if (schema.type === 'PROTOBUF') return { ...accepted, messages: { all, accepted: [] } };
    return this.#registeredType(id, all.get('')) === undefined ? this.#wrongSubject(id) : accepted;
  }
}
