/** Encodes the JSON keys and values of `produce` with schemas of the registry. Each schema is fetched once, before the first line. */
import { checked } from '../../common/schemas/codec.ts';
import type { ChosenSchema, SchemaPlace, SchemaRegistry } from '../../common/schemas/registry.ts';
import type { NewRecord } from '../../client/batch-encoder.ts';
import { UsageError } from '../terminal/failure.ts';

export interface EncodingOptions {
  readonly keySubject?: string;
  readonly keySchemaId?: number;
  readonly keyMessage?: string;
  readonly valueSubject?: string;
  readonly valueSchemaId?: number;
  readonly valueMessage?: string;
  /** With false, a JSON record is written although it does not match its JSON Schema. */
  readonly validate?: boolean;
}

export interface LineRecord extends NewRecord {
  /** Only if the line decides the partition. */
  readonly partition?: number;
}

/** Takes a line and the record that was made of it. Returns undefined for a line that is skipped. Throws SchemaError. */
export type RecordEncoder = (record: NewRecord, line: Uint8Array) => LineRecord | undefined;

const isBlank = (line: Uint8Array): boolean =>
  line.every((byte) => byte === 0x20 || byte === 0x09 || byte === 0x0d);

async function schemaOf(
  openRegistry: () => Promise<SchemaRegistry | undefined>,
  options: EncodingOptions,
  place: SchemaPlace,
): Promise<ChosenSchema | undefined> {
  const { part } = place;
  const subject = options[`${part}Subject`];
  const id = options[`${part}SchemaId`];
  const message = options[`${part}Message`];
  const choice = subject !== undefined ? { subject } : id !== undefined ? { id, place } : undefined;
  if (choice === undefined) {
    if (message === undefined) return undefined;
    throw new UsageError(`--${part}-message needs --${part}-subject or --${part}-schema-id`);
  }
  const registry = await openRegistry();
  if (registry === undefined)
    throw new UsageError(
      `a schema for the ${part} needs --schema-registry, because the cluster has no registry`,
    );
  return registry.schema({ ...choice, message, skipsValidation: options.validate === false });
}

/** Returns undefined if the options name no schema. */
export async function recordEncoder(
  openRegistry: () => Promise<SchemaRegistry | undefined>,
  topic: string,
  options: EncodingOptions,
): Promise<RecordEncoder | undefined> {
  const schemas = {
    key: await schemaOf(openRegistry, options, { topic, part: 'key' }),
    value: await schemaOf(openRegistry, options, { topic, part: 'value' }),
  };
  if (schemas.key === undefined && schemas.value === undefined) return undefined;
  const utf8 = new TextDecoder('utf-8', { fatal: true });
  let lineNumber = 0;
  const encode = (part: 'key' | 'value', bytes: Uint8Array | null): Uint8Array | null => {
    const schema = schemas[part];
    if (schema === undefined || bytes === null) return bytes;
    return checked(`stopped at the ${part} of line ${lineNumber}`, () => schema.encode(utf8.decode(bytes)));
  };
  return (record, line) => {
    lineNumber++;
    // A blank line is no JSON value. With `--key` and `--tombstone`, it deletes that key.
    const deletesKey = record.key !== null && record.value === null;
    if (schemas.value !== undefined && isBlank(line) && !deletesKey) return undefined;
    return { ...record, key: encode('key', record.key), value: encode('value', record.value) };
  };
}
