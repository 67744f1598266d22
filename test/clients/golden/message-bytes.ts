/** Converts between messages and their bytes, with our codecs. */
import assert from 'node:assert/strict';
import { Reader } from '../../../common/protocol/reader.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { CatalogEntry } from '../../support/messages/catalog.ts';

export const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

export function encode(entry: CatalogEntry, value: object, version: number): Uint8Array {
  const writer = new Writer();
  entry.write(writer, value, version);
  return writer.toBytes();
}

export function decode(entry: CatalogEntry, bytes: Uint8Array, version: number): object {
  const reader = new Reader(bytes);
  const value = entry.read(reader, version);
  assert.equal(reader.remaining, 0, `${entry.name} v${version} must read all bytes`);
  return value;
}
