/**
 * A list of all protocol messages, so that a test can iterate over them. Each one has a unique name, such as FetchRequest or
 * OffsetCommitKey, with its schema, its codec and the factories of its generated module.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { allRecords } from '../../../common/protocol/generated/all.ts';
import type { Reader } from '../../../common/protocol/reader.ts';
import type { AnyApi } from '../../../common/protocol/schema.ts';
import type { Writer } from '../../../common/protocol/writer.ts';
import {
  type Field,
  type Message,
  parseSchema,
  type VersionRange,
} from '../../../scripts/protocol-grammar.ts';

export type Fields = Record<string, unknown>;

export interface CatalogEntry {
  readonly name: string;
  /** File name of its API or record, without extension. */
  readonly file: string;
  readonly message: Message;
  /** Undefined for a record. */
  readonly api: AnyApi | undefined;
  /** The first version that Kafka 4 has. Old versions begin at `message.versions.from`. */
  readonly minVersion: number;
  readonly maxVersion: number;
  read(reader: Reader, version: number): object;
  write(writer: Writer, value: object, version: number): void;
  /** Returns a message with default values. With `structure`, a nested structure of the message. */
  defaults(structure?: string): Fields;
}

const protocol = join(dirname(fileURLToPath(import.meta.url)), '../../../common/protocol');
const camel = (name: string): string => name.charAt(0).toLowerCase() + name.slice(1);

/** `own` has the APIs that Kafka does not have. */
type SchemaFolder = 'api' | 'record' | 'own';

async function entriesOf(kind: SchemaFolder, file: string): Promise<CatalogEntry[]> {
  const path = join(protocol, 'schema', kind, `${file}.schema`);
  const schema = parseSchema(readFileSync(path, 'utf8'), path);
  const module = (await import(
    join(protocol, 'generated', kind === 'record' ? 'record' : '', `${file}.ts`)
  )) as Record<string, (fields?: object) => Fields>;
  const api = module[`${camel(schema.name)}Api`] as AnyApi | undefined;
  return schema.messages.map((message) => {
    const suffix = { request: 'Request', response: 'Response', value: '' }[message.kind];
    const name = schema.name + suffix;
    const defaults = (structure = ''): Fields => module[camel(name + structure)]!();
    const versions = {
      minVersion: api?.minVersion ?? message.versions.from,
      maxVersion: message.versions.to,
    };
    return { name, file, message, api, ...versions, ...codecOf(schema.name, message.kind, api), defaults };
  });
}

function codecOf(
  name: string,
  kind: Message['kind'],
  api: AnyApi | undefined,
): Pick<CatalogEntry, 'read' | 'write'> {
  if (api === undefined) {
    const record = allRecords.find((candidate) => candidate.name === name)!;
    return {
      read: (reader, version) => record.read(reader, version),
      write: (writer, value, version) => record.write(writer, value, version),
    };
  }
  return kind === 'request'
    ? {
        read: (reader, version) => api.readRequest(reader, version),
        write: (writer, value, version) => api.writeRequest(writer, value, version),
      }
    : {
        read: (reader, version) => api.readResponse(reader, version),
        write: (writer, value, version) => api.writeResponse(writer, value, version),
      };
}

/** Returns the messages of these folders, sorted by file name. By default, these are all messages of Kafka. */
export async function catalog(folders: readonly SchemaFolder[] = ['api', 'record']): Promise<CatalogEntry[]> {
  const entries: CatalogEntry[] = [];
  for (const kind of folders)
    for (const file of readdirSync(join(protocol, 'schema', kind)).sort())
      entries.push(...(await entriesOf(kind, file.replace(/\.schema$/, ''))));
  return entries;
}

export const within = (range: VersionRange, version: number): boolean =>
  version >= range.from && version <= range.to;

/** Returns true if this version of the message has the field. */
export const isIn = (field: Field, version: number): boolean => within(field.versions, version);

export const isFlexible = (message: Message, version: number): boolean =>
  message.flexible !== undefined && within(message.flexible, version);
