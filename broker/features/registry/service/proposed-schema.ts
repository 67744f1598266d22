// A schema that a client has sent for a subject: finds the version that equals it, and compares it with other versions.
//
// Its *contract* is its metadata and its rules. Its *forms* are its canonical and its normalized text (`schema-texts.ts`).

import type { SchemaForms, WholeSchema } from '../../../../common/port/schema-checks.ts';
import { checkedProposal, type SchemaProposal } from '../rules/bodies.ts';
import { isAbsent, isJsonFields, type JsonFields } from '../rules/contracts.ts';
import { RegistryRefusal } from '../rules/refusal.ts';
import {
  completedContent,
  directionsOf,
  fitsVersion,
  givenContent,
  hasSameContract,
  hasSameReferences,
} from '../rules/api/proposals.ts';
import { checkReferenceCount, pinnedReferences } from '../rules/api/references.ts';
import { checkVersionSize } from '../rules/api/registration.ts';
import { reservedFieldProblems } from '../rules/api/reserved-fields.ts';
import { configInScope, type ConfigInScope, modeInScope } from '../rules/api/scopes.ts';
import { guidOf, type SchemaContent } from '../rules/schema-content.ts';
import { isLive, type StoredSchema, type StoredVersion } from '../rules/state/stored-subject.ts';
import { contextOf, qualified } from '../rules/subject-names.ts';
import { completeGuidIndex } from './guid-index.ts';
import {
  busyRefusal,
  ImportableRefusal,
  isDescriptor,
  wholeSchemaOf,
  wholeStoredSchema,
} from './schema-texts.ts';
import { mayReadOneOf, type ServiceCall } from './service-call.ts';

const problemsMax = 50;
const shortCharactersMax = 16 * 1024;

/** The hash of a large text takes milliseconds, and so does a large contract, which a proposal may also inherit. */
function isLongWork(body: unknown, latest: StoredSchema | undefined): boolean {
  const { schema, metadata, ruleSet } = isJsonFields(body) ? body : ({} as JsonFields);
  const characters = Math.max(typeof schema === 'string' ? schema.length : 0, latest?.characters ?? 0);
  return characters > shortCharactersMax || !isAbsent(metadata ?? ruleSet);
}

/** Checks the body, and the right to read its references. A body with only metadata or rules applies them to the latest schema. */
export async function proposalOf(call: ServiceCall, subject: string, body: unknown): Promise<SchemaProposal> {
  const { state, access, timers } = call;
  // Requests that have waited for the leader, or in the queue of a subject, go on in the same turn.
  if (isLongWork(body, state.subject(subject)?.latest?.schema)) await timers.budget.nextSlice();
  const proposal = checkedProposal(body);
  checkVersionSize(proposal.text.length);
  checkReferenceCount(proposal.references.length);
  if (proposal.text.trim() === '') {
    const latest = state.subject(subject)?.latest?.schema;
    if (latest === undefined || (proposal.metadata === undefined && proposal.ruleSet === undefined))
      throw new RegistryRefusal(
        'invalidSchema',
        'Invalid schema: it is empty. Put its text into the field schema.',
      );
    return { ...proposal, type: latest.type, text: latest.text, references: latest.references };
  }
  const context = contextOf(subject);
  const references = pinnedReferences(state, context, proposal.references);
  for (const reference of references) {
    const name = qualified(reference.subject, context);
    const target = state.subject(name)?.version(reference.version);
    if (target === undefined || !(await mayReadOneOf(call, [target]))) access.require('Describe', name);
  }
  return { ...proposal, references };
}

export class ProposedSchema {
  readonly proposal: SchemaProposal;
  readonly config: ConfigInScope;
  /** The proposal with the metadata and the rules that it inherits. */
  readonly completed: SchemaContent;
  readonly isNormalizing: boolean;
  readonly #call: ServiceCall;
  readonly #subject: string;
  readonly #whole: WholeSchema;
  #forms: SchemaForms | undefined;

  /** Reads the config, the latest version and the references at once, so they belong to one state. */
  constructor(call: ServiceCall, subject: string, proposal: SchemaProposal) {
    const { state, query } = call;
    this.#call = call;
    this.#subject = subject;
    this.proposal = proposal;
    this.config = configInScope(state, subject);
    this.isNormalizing = query.normalize === true || this.config.normalize === true;
    // Of two indirect references with the same name, the first one counts. So the checks must see the order that is stored.
    const references = this.isNormalizing
      ? proposal.references.toSorted((one, other) => (one.name < other.name ? -1 : 1))
      : proposal.references;
    this.completed = completedContent(state, subject, { ...proposal, references }, this.config);
    this.#whole = wholeSchemaOf(state, contextOf(subject), this.completed);
  }

  /** Refuses a schema that does not parse. */
  async forms(): Promise<SchemaForms> {
    this.#forms ??= await this.#call.texts.forms(this.#whole);
    return this.#forms;
  }

  /** True for an import whose text we cannot parse, although Confluent's registry can have stored it. */
  async isUnreadableImport(): Promise<boolean> {
    if (this.proposal.id === undefined || modeInScope(this.#call.state, this.#subject) !== 'IMPORT')
      return false;
    try {
      await this.forms();
      return false;
    } catch (error) {
      if (error instanceof ImportableRefusal) return true;
      throw error;
    }
  }

  /** The content of a new version. */
  async content(): Promise<SchemaContent> {
    const { canonical, normalized } = await this.forms();
    return { ...this.completed, text: this.isNormalizing ? normalized : canonical };
  }

  /**
   * Finds the newest version with this schema. `anyContract` is for lookups. It also accepts metadata and rules about which the proposal
   * says nothing, and the text that Java prints for a version.
   */
  async find(options: { withDeleted: boolean; anyContract: boolean }): Promise<StoredVersion | undefined> {
    const { state, texts, timers } = this.#call;
    const { proposal } = this;
    await completeGuidIndex(state, timers);
    const subject = state.subject(this.#subject);
    if (subject === undefined) return undefined;
    const given = givenContent(proposal);
    const hasReferences = (schema: StoredSchema): boolean =>
      hasSameReferences(schema, proposal, schema.context);
    const newest = (schemas: readonly StoredSchema[], contract: (schema: StoredSchema) => SchemaContent) => {
      const versions = schemas
        .filter((schema) => schema.type === proposal.type && hasSameContract(schema, contract(schema)))
        .flatMap((schema) => subject.versionsWith(schema))
        .filter((version) => fitsVersion(proposal, version))
        .sort((one, other) => one.version - other.version);
      return versions.findLast(isLive) ?? (options.withDeleted ? versions.at(-1) : undefined);
    };

    // An equal text needs no parser. So it is also found if the stored schema does not parse.
    const equal = state
      .schemasOfGuid(guidOf(given))
      .filter((one) => one.text === given.text && hasReferences(one));
    const found = newest(await this.#withSameIndexes(equal), () => given);
    if ((found !== undefined && isLive(found)) || (await this.isUnreadableImport())) return found;

    const { spelled, resolved } = await texts.schemasWithForms(
      state,
      subject,
      await this.forms(),
      this.isNormalizing,
    );
    const schemas = [...spelled.filter(hasReferences), ...(proposal.references.length === 0 ? resolved : [])];
    const filledFrom = (schema: StoredSchema): SchemaContent =>
      givenContent({
        ...proposal,
        metadata: proposal.metadata ?? schema.metadata,
        ruleSet: proposal.ruleSet ?? schema.ruleSet,
      });
    const best = (candidates: readonly StoredSchema[]): StoredVersion | undefined =>
      newest(candidates, () => given) ??
      newest(candidates, () => this.completed) ??
      (options.anyContract ? newest(candidates, filledFrom) : undefined);
    const version = best(await this.#withSameIndexes(schemas));
    // Java's printer keeps the meaning only of a JSON Schema. For the other types, a tool that registers files must see each change.
    const findsJavaTexts = this.#call.query.findsJavaTexts === true || proposal.type === 'JSON';
    if (version !== undefined || !options.anyContract || !findsJavaTexts) return version;
    const reprinted = await texts.schemasEqualInJava(state, subject, this.#whole, this.isNormalizing);
    // An Avro text without references may include the types that a stored version has as references.
    const isInlined = proposal.type === 'AVRO' && proposal.references.length === 0;
    return best(isInlined ? reprinted : await this.#withSameIndexes(reprinted.filter(hasReferences)));
  }

  /**
   * With `normalize`, Java's serializer leaves the entries of maps out of its message indexes. A reader counts those
   * that the stored text declares, and would take another message. The config of a subject changes no serializer.
   */
  async #withSameIndexes(schemas: readonly StoredSchema[]): Promise<readonly StoredSchema[]> {
    const { state, texts, query } = this.#call;
    const { proposal } = this;
    if (query.normalize !== true || proposal.type !== 'PROTOBUF' || isDescriptor(proposal)) return schemas;
    const same: StoredSchema[] = [];
    for (const schema of schemas)
      if ((await texts.storedForms(state, schema))?.hasNormalizedIndexes !== false) same.push(schema);
    return same;
  }

  /** A stored text is not new if it comes with other metadata, or for another subject. Producers register it at each start. */
  async #hasStoredText(): Promise<boolean> {
    const { state, texts, timers } = this.#call;
    const content = await this.content();
    await completeGuidIndex(state, timers);
    const stored = [content, { ...content, metadata: undefined, ruleSet: undefined }].flatMap((one) =>
      state.schemasOfGuid(guidOf(one)),
    );
    if (stored.some(({ context }) => context === contextOf(this.#subject))) return true;
    const subject = state.subject(this.#subject);
    if (subject === undefined) return false;
    const { spelled } = await texts.schemasWithForms(state, subject, await this.forms(), this.isNormalizing);
    return spelled.length > 0;
  }

  /** Returns the reasons why the schema cannot follow `versions`. It stops at the first version that gives a reason. */
  async problems(versions: readonly StoredVersion[]): Promise<string[]> {
    const forms = await this.forms();
    const { validateNewSchemas } = this.config;
    // With `validateNewSchemas`, true refuses minor defects too, and false refuses none. If it is not set, a defect is refused only in a
    // text that is not stored yet.
    const defect = forms.defect ?? (validateNewSchemas === true ? forms.minorDefect : undefined);
    const isChecked = defect !== undefined && (validateNewSchemas ?? !(await this.#hasStoredText()));
    if (isChecked) throw new RegistryRefusal('invalidSchema', `Invalid schema: ${defect}`);
    const content = await this.content();
    if (this.config.validateFields === true) {
      const reserved = reservedFieldProblems(
        content,
        this.#call.state.subject(this.#subject)?.latest?.schema,
      );
      if (reserved.length > 0) return reserved.slice(0, problemsMax);
    }
    for (const version of versions) {
      const problems = await this.#problemsWith(version);
      if (problems.length > 0) return problems.slice(0, problemsMax);
    }
    return [];
  }

  async #problemsWith({ version, schema }: StoredVersion): Promise<string[]> {
    const { state, texts } = this.#call;
    const proposed = this.#whole;
    const isLenient = this.config.compatibilityPolicy === 'LENIENT';
    const problems: string[] = [];
    for (const direction of directionsOf(this.config.compatibilityLevel)) {
      if (schema.type !== proposed.type)
        return [
          `SCHEMA_TYPE_CHANGED at schemaType (version ${version}): The old schema is ${schema.type}, and the new schema is ${proposed.type}. Use a new subject, or set the level NONE.`,
        ];
      const old = wholeStoredSchema(state, schema);
      const result =
        old.kind === 'done'
          ? await texts.checks.compare({ proposed, old: old.value, direction, isLenient })
          : old;
      if (result.kind === 'unavailable') throw busyRefusal(result.message);
      if (result.kind !== 'done')
        return [
          `NOT_COMPARABLE (version ${version}): The schemas cannot be compared: ${result.message}. Delete that version, or set the level NONE.`,
        ];
      for (const { rule, path, problem, remedy } of result.value)
        problems.push(`${rule} at ${path} (version ${version}, ${direction}): ${problem} ${remedy}`);
    }
    return problems;
  }
}
