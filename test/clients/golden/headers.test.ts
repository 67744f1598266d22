/** Compares request and response headers with Kafka's Java classes, in all their versions. */
import assert from 'node:assert/strict';
import test from 'node:test';
import type { InFlightRequest } from '../../../broker/server/connection/in-flight-request.ts';
import { Dispatcher } from '../../../broker/server/dispatch.ts';
import type { ConnectionInfo } from '../../../broker/server/request-context.ts';
import type { AnyRoute } from '../../../broker/server/route.ts';
import type { MonotonicMs } from '../../../common/base/brand.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import {
  readResponseHeader,
  writeRequestHeader,
  writeResponseHeader,
} from '../../../common/protocol/frame.ts';
import { metadataApi } from '../../../common/protocol/generated/metadata.ts';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Reader } from '../../../common/protocol/reader.ts';
import type { AnyApi } from '../../../common/protocol/schema.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import { plainPolicy } from '../../support/route-policies.ts';
import { type Vector, vectorLines } from './vectors.ts';

function vectors(name: string): Vector[] {
  const found = vectorLines('headers').filter((line) => line['n'] === name && 'b' in line);
  assert.notEqual(found.length, 0, `there are no vectors of ${name}`);
  return found as unknown as Vector[];
}

const bytesOf = (vector: Vector): Uint8Array => new Uint8Array(Buffer.from(vector.b, 'base64'));
const base64 = (writer: Writer): string => Buffer.from(writer.toBytes()).toString('base64');

/** The broker skips the tagged fields of headers. So only a header without tagged fields is encoded to the same bytes. */
const hasTags = (bytes: Uint8Array, empty: number): boolean => bytes.length !== empty;

/**
 * Decodes a header with the dispatcher of the broker. The vectors have random API keys and versions, so each gets a route that accepts
 * them. The body of the request tells how many bytes the dispatcher has left unread.
 */
function decodedByBroker(bytes: Uint8Array, vector: Vector): InFlightRequest {
  const versions = { minVersion: -Infinity, maxVersion: Infinity };
  const api: AnyApi = {
    ...metadataApi,
    ...versions,
    key: Buffer.from(vector.b, 'base64').readUInt16BE(0),
    flexibleVersion: vector.v === 2 ? -Infinity : Infinity,
    readRequest: (reader) => ({ unreadBytes: reader.remaining }),
  };
  const route: AnyRoute = {
    api,
    ...versions,
    ...plainPolicy,
    overlaps: false,
    handle: () => undefined,
    failure: () => undefined,
  };
  const dispatcher = new Dispatcher([route], silentLogger);
  const frame = { bytes, start: 0, end: bytes.length, chunk: undefined };
  return dispatcher.decode(frame, {} as ConnectionInfo, 0 as MonotonicMs);
}

test('the broker reads request headers of versions 1 and 2 as Java does, and our client writes the same bytes', () => {
  let written = 0;
  for (const vector of vectors('RequestHeader')) {
    const bytes = bytesOf(vector);
    const header = decodedByBroker(bytes, vector);
    assert.deepEqual(header.body, { unreadBytes: 0 });
    assert.deepEqual(
      {
        requestApiKey: header.apiKey,
        requestApiVersion: header.apiVersion,
        correlationId: header.correlationId,
        clientId: header.clientId,
      },
      vector.j,
    );
    const text = header.clientId === null ? 0 : Buffer.byteLength(header.clientId);
    if (hasTags(bytes, 10 + text + (vector.v === 2 ? 1 : 0))) continue;
    const writer = new Writer();
    writeRequestHeader(writer, header, vector.v === 2);
    assert.equal(base64(writer), vector.b);
    written++;
  }
  assert.ok(written >= 8, `only ${written} headers were encoded again`);
});

test('the broker rejects a request header that is truncated at any byte', () => {
  for (const vector of vectors('RequestHeader')) {
    const bytes = bytesOf(vector);
    for (let length = 0; length < bytes.length; length++)
      assert.throws(() => decodedByBroker(bytes.subarray(0, length), vector), ProtocolError);
  }
});

test('response headers of versions 0 and 1 are the same as in Java; ApiVersions always uses version 0', () => {
  for (const vector of vectors('ResponseHeader')) {
    const bytes = bytesOf(vector);
    const reader = new Reader(bytes);
    const correlationId = readResponseHeader(reader, apiKey.Metadata, vector.v === 1);
    assert.equal(reader.remaining, 0);
    assert.deepEqual({ correlationId }, vector.j);
    if (hasTags(bytes, 4 + vector.v)) continue;
    const writer = new Writer();
    writeResponseHeader(writer, { correlationId, apiKey: apiKey.Metadata }, vector.v === 1);
    assert.equal(base64(writer), vector.b);
    if (vector.v === 1) continue;
    const other = new Writer();
    writeResponseHeader(other, { correlationId, apiKey: apiKey.ApiVersions }, true);
    assert.equal(base64(other), vector.b, 'ApiVersions must use header version 0 also in flexible versions');
  }
});
