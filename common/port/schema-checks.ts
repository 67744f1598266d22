// Parses and compares schemas, away from the event loop. Schemas are untrusted, so each job has a limit of time and of memory.

export type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON';

/** A schema, with the name by which another schema refers to it. */
export interface SchemaSource {
  readonly name: string;
  readonly text: string;
}

/** A schema with everything that it refers to, also indirectly. A reference comes after those that it refers to. */
export interface WholeSchema {
  readonly type: SchemaType;
  /** For Protobuf: the text of a file, or its descriptor in base64. */
  readonly text: string;
  readonly references: readonly SchemaSource[];
}

export interface SchemaForms {
  /** The text that a registry stores and returns. Two spellings of one schema give the same text. */
  readonly canonical: string;
  /** The text for `normalize=true`, which also hides differences of order that have no meaning. */
  readonly normalized: string;
  /** A Protobuf text declares the entry of a map before another message. The normalized text has other indexes. */
  readonly countsMapEntries?: true;
  /** The full name of the Avro type or of the first Protobuf message, or the title of the JSON Schema. */
  readonly name: string | undefined;
  /**
   * The reason why a registry refuses this schema as a new one, such as an Avro name with a hyphen. Other registries have stored
   * such schemas, so they can still be imported, looked up and compared.
   */
  readonly defect?: string;
  /**
   * A fault that many schemas in use have, because Confluent's registry has long accepted it, such as an Avro default of the wrong type.
   * A registry refuses it only with `validateNewSchemas: true`.
   */
  readonly minorDefect?: string;
}

/** The values of the query parameter `format`. A format that does not apply to a type of schema gives the canonical text. */
export type SchemaFormat = 'serialized' | 'resolved' | 'ignore_extensions';

/**
 * Java's library fetches a schema, prints it in its own way, and looks that text up. The two further forms hide what its printer changes.
 * They are only compared, and never stored: equal Protobuf forms can have other message indexes.
 */
export type PrintedForm = SchemaFormat | 'java' | 'java-normalized';

/** One reason why a reader's schema cannot read the records of a writer's schema. */
export interface Incompatibility {
  /** The name that Confluent's registry gives the rule, such as READER_FIELD_MISSING_DEFAULT_VALUE. */
  readonly rule: string;
  /** The field or keyword, as a person would look for it: `Order.customer.name`. */
  readonly path: string;
  /** A sentence that says what is wrong. It calls the two schemas "the new schema" and "the old schema". */
  readonly problem: string;
  /** A sentence that says how the new schema can be changed. */
  readonly remedy: string;
}

export interface ComparisonOptions {
  /** `backward`: the new schema reads records of the old one. `forward`: the old schema reads records of the new one. */
  readonly direction: 'backward' | 'forward';
  /** `compatibilityPolicy: LENIENT`, which only JSON Schema has. */
  readonly isLenient: boolean;
}

export interface Comparison extends ComparisonOptions {
  readonly proposed: WholeSchema;
  readonly old: WholeSchema;
}

/**
 * - `invalid`: a schema is wrong, too large or too deep, or its job has exceeded the limit of time or memory
 * - `unavailable`: the job was not at fault, and may succeed later. For example, too many jobs wait
 */
export interface CheckFailure {
  readonly kind: 'invalid' | 'unavailable';
  readonly message: string;
  /** Confluent's registry can have stored this invalid schema. So an import stores its text. */
  readonly isImportable?: true;
}

export type CheckResult<Value> = { readonly kind: 'done'; readonly value: Value } | CheckFailure;

/** A type that records of a schema can have. Protobuf has one for each way to name a message. The other formats have at most one. */
export interface RecordType {
  readonly name: string;
  /** The message indexes of Protobuf. Empty for the other formats. */
  readonly indexes: readonly number[];
}

/** A key or a value that names a schema. */
export interface RecordContent {
  /** The bytes after the schema id. If a header has the id, these are all bytes of the key or the value. */
  readonly bytes: Uint8Array;
  /** If a header has the id: the bytes after the id there. For Protobuf, these are the message indexes. */
  readonly headerRest: Uint8Array | undefined;
}

export interface ContentFault {
  /** The position in the list of contents. */
  readonly position: number;
  readonly message: string;
}

/** A check of contents ends when it has found this many faults. */
export const contentFaultsMax = 100;

/** No method rejects. No schema makes it open a file or an address. */
export interface SchemaChecks {
  parse(schema: WholeSchema): Promise<CheckResult<SchemaForms>>;
  format(schema: WholeSchema, format: PrintedForm): Promise<CheckResult<string>>;
  /** An empty list means that the schemas are compatible. */
  compare(comparison: Comparison): Promise<CheckResult<readonly Incompatibility[]>>;
  /** Belongs to the checks of records: it does not wait for the three methods above. */
  recordTypes(schema: WholeSchema): Promise<CheckResult<readonly RecordType[]>>;
  /**
   * Decodes keys or values, and returns the faults in order. A content that exceeds the limit of time or memory is the last fault. The
   * result is `invalid` only if the schema is wrong. The bytes must not change until the result is there. A caller that passes the same
   * `schema` object again saves its compilation. Once `isAbandoned` returns true, the check may end with `unavailable`.
   */
  checkContents(
    schema: WholeSchema,
    contents: readonly RecordContent[],
    isAbandoned?: () => boolean,
  ): Promise<CheckResult<readonly ContentFault[]>>;
}
