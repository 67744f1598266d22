/** Encodes the JSON keys and values of `produce` with schemas of the registry. Each schema is fetched once, before the first line. */
import { checked } from '../../common/schemas/codec.ts';
import type { ChosenSchema, SchemaRegistry } from '../../common/schemas/registry.ts';
import type { NewRecord } from '../../client/batch-encoder.ts';
import { UsageError } from '../terminal/failure.ts';

export interface EncodingOptions {
  readonly keySubject?: string;
  readonly keySchemaId?: number;
  readonly keyMessage?: string;
  readonly valueSubject?: string;
  readonly valueSchemaId?: number;
  readonly valueMessage?: string;
}

/** Throws SchemaError. */
export type RecordEncoder = (record: NewRecord) => NewRecord;

async function schemaOf(
  openRegistry: () => Promise<SchemaRegistry | undefined>,
  options: EncodingOptions,
  part: 'key' | 'value',
): Promise<ChosenSchema | undefined> {
  const [subject, id, message] = [
    options[`${part}Subject`],
    options[`${part}SchemaId`],
    options[`${part}Message`],
  ];
  const choice = subject !== undefined ? { subject } : id !== undefined ? { id } : undefined;
  if (choice === undefined) {
    if (message === undefined) return undefined;
    throw new UsageError(`--${part}-message needs --${part}-subject or --${part}-schema-id`);
  }
  const registry = await openRegistry();
  if (registry === undefined) throw new UsageError(`a schema for the ${part} needs --schema-registry`);
  return registry.schema({ ...choice, message });
}

/** Undefined if the options name no schema. */
export async function recordEncoder(
  openRegistry: () => Promise<SchemaRegistry | undefined>,
  options: EncodingOptions,
): Promise<RecordEncoder | undefined> {
  const schemas = {
    key: await schemaOf(openRegistry, options, 'key'),
    value: await schemaOf(openRegistry, options, 'value'),
  };
  if (schemas.key === undefined && schemas.value === undefined) return undefined;
  const utf8 = new TextDecoder('utf-8', { fatal: true });
  let line = 0;
  const encode = (part: 'key' | 'value', bytes: Uint8Array | null): Uint8Array | null => {
    const schema = schemas[part];
    if (schema === undefined || bytes === null) return bytes;
    return checked(`stopped at the ${part} of line ${line}`, () => schema.encode(utf8.decode(bytes)));
  };
  return (record) => {
    line++;
    return { ...record, key: encode('key', record.key), value: encode('value', record.value) };
  };
}
