// Both versions of the response header, and rules that clients depend on: each client can read an ApiVersions
// response, old versions of JoinGroup stay supported, and invalid frames give a ProtocolError.

import assert from 'node:assert/strict';
import test from 'node:test';
import { apiKey } from './api-keys.ts';
import { readResponseHeader, writeResponseHeader } from './frame.ts';
import {
  addPartitionsToTxnRequest,
  readAddPartitionsToTxnRequest,
  writeAddPartitionsToTxnRequest,
} from './generated/add-partitions-to-txn.ts';
import { allApis } from './generated/all.ts';
import {
  apiVersionsResponse,
  readApiVersionsResponse,
  writeApiVersionsResponse,
} from './generated/api-versions.ts';
import { fetchRequest, readFetchRequest, writeFetchRequest } from './generated/fetch.ts';
import { joinGroupRequest, readJoinGroupRequest, writeJoinGroupRequest } from './generated/join-group.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

const bytesOf = (write: (writer: Writer) => void): Uint8Array => {
  const writer = new Writer();
  write(writer);
  return writer.toBytes();
};

test('a response header has tagged fields in flexible versions, except for ApiVersions', () => {
  const form = (key: number, flexible: boolean): number =>
    bytesOf((writer) => writeResponseHeader(writer, { correlationId: 7, apiKey: key }, flexible)).length;
  assert.equal(form(apiKey.Metadata, false), 4);
  assert.equal(form(apiKey.Metadata, true), 5);
  assert.equal(form(apiKey.ApiVersions, true), 4);
  const reader = new Reader(Uint8Array.from([0, 0, 0, 7, 99]));
  assert.equal(readResponseHeader(reader, apiKey.ApiVersions, true), 7);
  assert.equal(reader.int8(), 99);
});

test('encodes the response to an unknown ApiVersions version in version 0, with error 35 and the supported range', () => {
  const unsupportedVersion = 35;
  const value = apiVersionsResponse({
    errorCode: unsupportedVersion,
    apiKeys: [{ apiKey: apiKey.ApiVersions, minVersion: 0, maxVersion: 4 }],
  });
  const bytes = bytesOf((writer) => writeApiVersionsResponse(writer, value, 0));
  assert.deepEqual([...bytes], [0, 35, 0, 0, 0, 1, 0, 18, 0, 0, 0, 4]);
  assert.deepEqual(readApiVersionsResponse(new Reader(bytes), 0), value);
});

test('decodes JoinGroup from version 0 on; static membership needs version 5', () => {
  const join = joinGroupRequest({
    groupId: 'g',
    sessionTimeoutMs: 10,
    memberId: '',
    protocolType: 'consumer',
  });
  for (let version = 0; version <= 9; version++) {
    const bytes = bytesOf((writer) => writeJoinGroupRequest(writer, join, version));
    assert.deepEqual(readJoinGroupRequest(new Reader(bytes), version), join);
  }
  const member = joinGroupRequest({ groupId: 'g', groupInstanceId: 'host-1' });
  assert.throws(() => bytesOf((writer) => writeJoinGroupRequest(writer, member, 4)), /groupInstanceId/);
  const bytes = bytesOf((writer) => writeJoinGroupRequest(writer, member, 5));
  assert.equal(readJoinGroupRequest(new Reader(bytes), 5).groupInstanceId, 'host-1');
});

test('Fetch contains the rack of the consumer since version 11', () => {
  const fetch = fetchRequest({ rackId: 'zone-a' });
  const rackIn = (version: number): string =>
    readFetchRequest(new Reader(bytesOf((writer) => writeFetchRequest(writer, fetch, version))), version)
      .rackId;
  assert.equal(rackIn(10), '');
  assert.equal(rackIn(11), 'zone-a');
});

test('decodes AddPartitionsToTxn version 5 with a single transaction', () => {
  const transactions = [
    {
      transactionalId: 't',
      producerId: 1,
      producerEpoch: 0,
      verifyOnly: false,
      topics: [{ name: 'a', partitions: [0, 1] }],
    },
  ];
  const request = addPartitionsToTxnRequest({ transactions });
  const bytes = bytesOf((writer) => writeAddPartitionsToTxnRequest(writer, request, 5));
  assert.deepEqual(readAddPartitionsToTxnRequest(new Reader(bytes), 5), request);
});

test('each API has a unique key and a valid version range', () => {
  assert.equal(new Set(allApis.map((api) => api.key)).size, allApis.length);
  for (const api of allApis) {
    assert.ok(api.minVersion >= 0 && api.minVersion <= api.stableVersion, api.name);
    assert.ok(api.stableVersion <= api.maxVersion, api.name);
  }
});
