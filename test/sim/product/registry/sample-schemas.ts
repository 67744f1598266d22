/** The Avro schemas that the clients of the registry use. They are so simple that the model needs no parser of the product to compare them. */

export const schemasTopic = '_schemas';
/** This topic validates the ids of its values. */
export const checkedTopic = 'checked';
export const checkedSubject = 'checked-value';

/** The prefixes of subjects. The first one is the default context. */
export const contexts = ['', ':.eu:'] as const;
export const contextOf = (subject: string): string => /^:[^:]*:/.exec(subject)?.[0] ?? '';

/** Other schemas refer to the versions of this subject. */
export const partSubject = 'part';
/** Only this subject is ever in the mode IMPORT. */
export const importSubject = 'imported';

export const fieldTypes = ['int', 'long', 'string'] as const;

export interface Reference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** As in the bodies of the API, and in the records of `_schemas`. */
export interface SchemaBody {
  readonly schema: string;
  readonly references?: readonly Reference[];
}

export interface Sample {
  readonly subject: string;
  /** Schemas with different labels are different. */
  readonly label: string;
  readonly fieldType: string;
  /** The version of `partSubject` to which the schema refers. */
  readonly partVersion?: number | undefined;
}

/** The text is in the form in which the registry stores it. */
export function bodyOf({ subject, label, fieldType, partVersion }: Sample): SchemaBody {
  const name = subject.endsWith(partSubject) ? 'Part' : 'Item';
  const schema = JSON.stringify({
    type: 'record',
    name,
    doc: label,
    fields: [{ name: 'value', type: fieldType }],
  });
  if (partVersion === undefined) return { schema };
  return { schema, references: [{ name: 'Part', subject: partSubject, version: partVersion }] };
}

interface ParsedSample {
  readonly doc: string;
  readonly fields: readonly [{ readonly type: string }];
}

const parsed = ({ schema }: SchemaBody): ParsedSample => JSON.parse(schema) as ParsedSample;

/** Equal for two bodies if they are the same schema. */
export function meaningOf(body: SchemaBody): string {
  const { doc, fields } = parsed(body);
  const references = (body.references ?? []).map(({ subject, version }) => ` with ${subject} ${version}`);
  return `"${doc} of ${fields[0].type}${references.join('')}"`;
}

export const importLabel = 'import';
export const isImported = (body: SchemaBody): boolean => parsed(body).doc.startsWith(importLabel);

export function canRead(reader: SchemaBody, writer: SchemaBody): boolean {
  const readerType = parsed(reader).fields[0].type;
  const writerType = parsed(writer).fields[0].type;
  return readerType === writerType || (readerType === 'long' && writerType === 'int');
}
