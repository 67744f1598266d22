// Interfaces of the generated code for APIs and persisted records. They let dispatch and tools work with any API.

import type { Reader } from './reader.ts';
import type { Writer } from './writer.ts';

export interface Api<Request, Response> {
  readonly key: number;
  readonly name: string;
  /**
   * Set if the API has old versions, which Kafka 3.9 served and Kafka 4 does not (KIP-896). They reach from this version to the one
   * before `minVersion`. The codec reads and writes them, but our own client and brokers never send them.
   */
  readonly oldestVersion?: number;
  /** The first version that Kafka 4 serves. */
  readonly minVersion: number;
  readonly maxVersion: number;
  /** The latest stable version. Later ones are previews. */
  readonly stableVersion: number;
  /** First version with compact lengths and tagged fields (KIP-482); Infinity if there is none. */
  readonly flexibleVersion: number;
  /** Throws ProtocolError. */
  readRequest(reader: Reader, version: number): Request;
  writeRequest(writer: Writer, value: Request, version: number): void;
  /** Throws ProtocolError. */
  readResponse(reader: Reader, version: number): Response;
  writeResponse(writer: Writer, value: Response, version: number): void;
}

export interface RecordSchema<Value> {
  readonly name: string;
  /** The type id before the record in its log, if the log has type ids. */
  readonly typeId?: number;
  readonly minVersion: number;
  readonly maxVersion: number;
  /** Throws ProtocolError. */
  read(reader: Reader, version: number): Value;
  write(writer: Writer, value: Value, version: number): void;
}

// Method parameters are bivariant, so each Api is assignable to AnyApi.
export type AnyApi = Api<object, object>;
export type AnyRecordSchema = RecordSchema<object>;

/** The part of an API that is needed to name it, and to agree on a version with a peer. */
export type ApiDescription = Pick<AnyApi, 'key' | 'name' | 'minVersion' | 'stableVersion'>;
