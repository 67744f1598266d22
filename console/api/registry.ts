/** The schema registry: its subjects, their versions, checks of new schemas, and the schemas of a topic. */
import { Type } from 'typebox';

import { closed, epochMs, part, type Schema, schema } from './schema.ts';

const { Optional } = Type;

const levels = [
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
  'NONE',
] as const;
export type SubjectLevel = (typeof levels)[number];

const languages = ['AVRO', 'PROTOBUF', 'JSON'] as const;
export type SchemaLanguage = (typeof languages)[number];

const language = Type.Enum(languages);
const subjectName = Type.String({
  minLength: 1,
  description: 'It may name a context, as `:.eu:orders-value`.',
});
const versionNumber = Type.Integer({ minimum: 1, maximum: 2 ** 31 - 1 });
const level = Optional(Type.String({ description: 'The compatibility level, such as BACKWARD.' }));
const mode = Optional(Type.String({ description: 'Such as READWRITE. Some registries have no modes.' }));
const readable = Type.String({ description: 'The schema, with a line for each field.' });

export const subjectParamsSchema: Schema<{ subject: string }> = schema(Type.Object({ subject: subjectName }));

export const versionParamsSchema: Schema<{ subject: string; version: string }> = schema(
  Type.Object({ subject: subjectName, version: Type.String({ pattern: '^[1-9]\\d{0,9}$' }) }),
);

export interface RegistrySummary {
  readonly hasRegistry: boolean;
  readonly url?: string;
  readonly readOnlyReason?: string;
}

export const registrySummarySchema: Schema<RegistrySummary> = schema(
  Type.Object({
    hasRegistry: Type.Boolean({ description: 'False if the brokers have none, and the console names none.' }),
    url: Optional(Type.String()),
    readOnlyReason: Optional(Type.String({ description: 'The reason why the console changes no schemas.' })),
  }),
);

export interface SubjectRow {
  readonly name: string;
  readonly isDeleted: boolean;
  readonly type?: SchemaLanguage;
  readonly version?: number;
}

const subjectRow = Type.Object({
  name: Type.String(),
  isDeleted: Type.Boolean({ description: 'All its versions are soft-deleted.' }),
  type: Optional(language),
  version: Optional(Type.Integer({ description: 'The latest one. A long list has no types and versions.' })),
});

export interface RegistrySubjects {
  readonly subjects: SubjectRow[];
  readonly level?: string;
  readonly mode?: string;
}

export const registrySubjectsSchema: Schema<RegistrySubjects> = schema(
  Type.Object({ subjects: Type.Array(subjectRow), level, mode }),
);

export interface SubjectDetail {
  readonly versions: { readonly version: number; readonly isDeleted: boolean }[];
  readonly level?: string;
  readonly hasOwnLevel: boolean;
  readonly mode?: string;
}

export const subjectDetailSchema: Schema<SubjectDetail> = schema(
  Type.Object({
    versions: Type.Array(Type.Object({ version: Type.Integer(), isDeleted: Type.Boolean() }), {
      description: 'The oldest is first.',
    }),
    level,
    hasOwnLevel: Type.Boolean({ description: 'False if the level is that of the context or the registry.' }),
    mode,
  }),
);

export interface VersionPlace {
  readonly subject: string;
  readonly version: number;
}

export interface NamedReference extends VersionPlace {
  readonly name: string;
}

const place = Type.Object({ subject: Type.String(), version: Type.Integer() });
const reference = Type.Object(
  {
    name: Type.String({ description: 'The Avro type, the Protobuf import or the $ref.' }),
    subject: subjectName,
    // Some registries store -1 for the latest version.
    version: Type.Integer(),
  },
  closed,
);

export interface SchemaText {
  readonly type: SchemaLanguage;
  readonly text: string;
  readonly references: NamedReference[];
}

const textFields = { type: language, text: readable, references: Type.Array(reference) };

export interface SchemaUse {
  readonly topic: string;
  readonly subject: string;
}

export interface SubjectVersionDetail extends SchemaText {
  readonly version: number;
  readonly id: number;
  readonly registeredMs?: number;
  readonly referrers: VersionPlace[];
  readonly omittedReferrers: number;
  readonly topics: SchemaUse[];
}

export const subjectVersionSchema: Schema<SubjectVersionDetail> = schema(
  Type.Object({
    ...textFields,
    version: Type.Integer(),
    id: Type.Integer(),
    registeredMs: Optional(epochMs('The time of the registration.')),
    referrers: Type.Array(place, { description: 'The versions that refer to this one.' }),
    omittedReferrers: Type.Integer({ description: 'The number of further schemas that refer to it.' }),
    topics: Type.Array(Type.Object({ topic: Type.String(), subject: Type.String() }), {
      description: 'The topics after which a subject is named that has this schema, or refers to it.',
    }),
  }),
);

export interface SchemaIdQuery {
  readonly subject?: string;
}

export const schemaIdParamsSchema: Schema<{ id: string }> = schema(
  Type.Object({
    id: Type.String({ pattern: '^(\\d{1,10}|[\\da-fA-F-]{36})$', description: 'An id or a GUID.' }),
  }),
);

export const schemaIdQuerySchema: Schema<SchemaIdQuery> = schema(
  Type.Object(
    { subject: Optional(Type.String({ description: 'Selects the context, such as `orders-value`.' })) },
    closed,
  ),
);

export interface IdentifiedSchema extends SchemaText {
  readonly versions: VersionPlace[];
}

export const identifiedSchema: Schema<IdentifiedSchema> = schema(
  Type.Object({
    ...textFields,
    versions: Type.Array(place, { description: 'The versions that have this id. Empty for a GUID.' }),
  }),
);

export interface VersionPair {
  readonly from: number;
  readonly to: number;
}

export const versionPairSchema: Schema<VersionPair> = schema(
  Type.Object({ from: versionNumber, to: versionNumber }, closed),
);

export interface ComparedLine {
  readonly kind: 'same' | 'removed' | 'added';
  readonly text: string;
}

export interface VersionDifference {
  readonly lines: ComparedLine[];
  readonly references: ComparedLine[];
}

const comparedLines = Type.Array(
  Type.Object({ kind: Type.Enum(['same', 'removed', 'added']), text: Type.String() }),
);

export const versionDifferenceSchema: Schema<VersionDifference> = schema(
  Type.Object({ lines: comparedLines, references: comparedLines }),
);

export interface SchemaDraft {
  readonly type: SchemaLanguage;
  readonly text: string;
  readonly references?: NamedReference[];
}

export const schemaDraftSchema: Schema<SchemaDraft> = schema(
  Type.Object(
    { type: language, text: Type.String({ minLength: 1 }), references: Optional(Type.Array(reference)) },
    closed,
  ),
);

export interface SchemaProblem {
  readonly problem: string;
  readonly field?: string;
  readonly rule?: string;
  readonly version?: number;
  readonly remedy?: string;
}

const problemSchema: Schema<SchemaProblem> = schema(
  Type.Object({
    problem: Type.String({ description: 'With another registry than Caudal’s, this is its whole message.' }),
    field: Optional(Type.String()),
    rule: Optional(Type.String()),
    version: Optional(Type.Integer({ description: 'The version with which the schema conflicts.' })),
    remedy: Optional(Type.String()),
  }),
);

export interface DraftVerdict {
  readonly verdict: 'compatible' | 'registered' | 'incompatible' | 'invalid';
  readonly version?: number;
  readonly problems: SchemaProblem[];
}

export const draftVerdictSchema: Schema<DraftVerdict> = schema(
  Type.Object({
    verdict: Type.Enum(['compatible', 'registered', 'incompatible', 'invalid']),
    version: Optional(Type.Integer({ description: 'With `registered`: the version that has this schema.' })),
    problems: Type.Array(part(problemSchema)),
  }),
);

export interface SavedSchema {
  readonly id: number;
  readonly version?: number;
}

export const savedSchema: Schema<SavedSchema> = schema(
  Type.Object({ id: Type.Integer(), version: Optional(Type.Integer()) }),
);

export interface LevelChange {
  readonly level: SubjectLevel;
}

export const levelChangeSchema: Schema<LevelChange> = schema(
  Type.Object({ level: Type.Enum(levels) }, closed),
);

export interface SchemaDeletion {
  readonly permanent?: boolean;
}

export const schemaDeletionSchema: Schema<SchemaDeletion> = schema(
  Type.Object(
    { permanent: Optional(Type.Boolean({ description: 'Removes what is already soft-deleted.' })) },
    closed,
  ),
);

export interface TopicValidation {
  readonly checksKeyIds: boolean;
  readonly checksValueIds: boolean;
  readonly content: string;
}

export interface TopicSchemas {
  readonly subjects: SubjectRow[];
  readonly validation?: TopicValidation;
}

export const topicSchemasSchema: Schema<TopicSchemas> = schema(
  Type.Object({
    subjects: Type.Array(subjectRow, { description: 'The subjects that are named after the topic.' }),
    validation: Optional(
      Type.Object(
        {
          checksKeyIds: Type.Boolean(),
          checksValueIds: Type.Boolean(),
          content: Type.String({ description: 'off, report or reject.' }),
        },
        { description: 'Missing if the caller may not read the settings of the topic.' },
      ),
    ),
  }),
);
