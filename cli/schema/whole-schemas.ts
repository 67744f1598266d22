/** Joins a schema from a file or a registry with everything that it refers to, so that it can be parsed and compared. */
import type {
  SchemaJson,
  SchemaReferenceJson,
  SchemaRequestJson,
  SchemaVersionJson,
} from '../../common/admin-api/schema-registry.ts';
import type { SchemaSource, SchemaType, WholeSchema } from '../../common/port/schema-checks.ts';
import { SchemaError } from '../../common/schemas/codec.ts';
import { referencesMax } from '../../common/schemas/limits.ts';
import {
  type RegistryClient,
  unlessMissing,
  type VersionChoice,
} from '../../common/schemas/registry-client.ts';
import type { LocalSchema, SubjectReference } from './files/local-schema.ts';
import { memoized } from './memoized.ts';

export const typeOf = ({ schemaType }: SchemaJson): SchemaType => schemaType ?? 'AVRO';

/** Returns a prefix such as `:.eu:`. It is empty for the default context. */
export const contextOf = (subject: string): string => /^:\.[^:]+:/.exec(subject)?.[0] ?? '';

/** A reference without a context is in the context of the schema that has it. */
export const referencedSubject = (user: string, subject: string): string =>
  /^:\.[^:]*:/.test(subject) ? subject.replace(/^:\.:/, '') : contextOf(user) + subject;

/** Returns the spelling of `subject` in a reference of `user`. It is the reverse of `referencedSubject`. */
function subjectInReference(user: string, subject: string): string {
  const context = contextOf(subject);
  if (context === contextOf(user)) return subject.slice(context.length);
  return context === '' ? `:.:${subject}` : subject;
}

export const versionName = (subject: string, version: VersionChoice): string =>
  version === 'latest' ? `the latest version of ${subject}` : `version ${version} of ${subject}`;

export const asLocal = (version: SchemaVersionJson): LocalSchema => ({
  file: versionName(version.subject, version.version),
  subject: version.subject,
  type: typeOf(version),
  text: version.schema,
  references: version.references ?? [],
});

/** Returns the schema that a reference of the subject `user` means. Rejects with SchemaError. */
export type ReferenceSource = (user: string, reference: SubjectReference) => Promise<LocalSchema>;

export async function wholeSchema(schema: LocalSchema, source: ReferenceSource): Promise<WholeSchema> {
  const references: SchemaSource[] = [];
  const seen = new Set<string>();
  const addReferences = async (user: LocalSchema): Promise<void> => {
    for (const reference of user.references) {
      // This also ends a cycle.
      if (seen.has(reference.name)) continue;
      if (seen.add(reference.name).size > referencesMax)
        throw new SchemaError(`${schema.file} has more than ${referencesMax} references`);
      const used = 'schema' in reference ? reference.schema : await source(user.subject, reference);
      await addReferences(used);
      references.push({ name: reference.name, text: used.text });
    }
  };
  await addReferences(schema);
  return { type: schema.type, text: schema.text, references };
}

/** Finds local schemas and their references in a registry. It only reads, and asks for each thing once. */
export class RegistryLookup {
  readonly #client: RegistryClient;
  readonly #versions = new Map<string, Promise<SchemaVersionJson | undefined>>();
  readonly #found = new Map<LocalSchema, Promise<SchemaVersionJson | undefined>>();

  constructor(client: RegistryClient) {
    this.#client = client;
  }

  readonly source: ReferenceSource = async (user, reference) =>
    asLocal(await this.#referenced(user, reference));

  /** Returns the version that a reference means. Undefined for a file whose content the registry lacks. */
  async resolved(
    user: string,
    reference: LocalSchema['references'][number],
  ): Promise<SchemaReferenceJson | undefined> {
    const { name } = reference;
    if (!('schema' in reference))
      return { name, subject: reference.subject, version: (await this.#referenced(user, reference)).version };
    const found = await this.find(reference.schema);
    return (
      found && { name, subject: subjectInReference(user, reference.schema.subject), version: found.version }
    );
  }

  /** Returns undefined if the schema uses a file whose content the registry lacks. */
  async request(schema: LocalSchema): Promise<SchemaRequestJson | undefined> {
    const references: SchemaReferenceJson[] = [];
    for (const reference of schema.references) {
      const resolved = await this.resolved(schema.subject, reference);
      if (resolved === undefined) return undefined;
      references.push(resolved);
    }
    return { schemaType: schema.type, schema: schema.text, references };
  }

  /** Returns the live version of the subject that has this schema. */
  find(schema: LocalSchema): Promise<SchemaVersionJson | undefined> {
    return memoized(this.#found, schema, async () => {
      const request = await this.request(schema);
      return request && unlessMissing(this.#client.lookUp(schema.subject, request));
    });
  }

  /** Replaces the answer of `find`, after a registration. */
  remember(schema: LocalSchema, version: SchemaVersionJson): void {
    this.#found.set(schema, Promise.resolve(version));
  }

  async #referenced(user: string, reference: SubjectReference): Promise<SchemaVersionJson> {
    const subject = referencedSubject(user, reference.subject);
    // Older registries store -1 for the latest version.
    const version = reference.version === undefined || reference.version < 1 ? 'latest' : reference.version;
    const found = await memoized(this.#versions, `${version} ${subject}`, () =>
      unlessMissing(this.#client.version(subject, version, { deleted: version !== 'latest' })),
    );
    if (found !== undefined) return { ...found, subject };
    throw new SchemaError(
      `the reference ${reference.name} needs ${versionName(subject, version)}, which the registry lacks`,
      'unknown',
    );
  }
}
