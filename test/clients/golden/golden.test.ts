/**
 * Compares our codecs with Kafka's Java classes, for all requests, responses and records in all versions. The vectors contain bytes
 * and values from Java: our codec must decode the same values and encode them to the same bytes. java-reads.test.ts has the other
 * direction.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { apiKey } from '../../../common/protocol/api-keys.ts';
import { apisWithoutCodec } from '../../../common/protocol/apis-without-codec.ts';
import { errorCode, errorName, isRetriable } from '../../../common/protocol/error-codes.ts';
import { allApis } from '../../../common/protocol/generated/all.ts';
import { catalog, type CatalogEntry } from '../../support/messages/catalog.ts';
import { assertSameAsKafka, assertSameDefaults, type JsonObject } from './compare.ts';
import { base64, decode, encode } from './message-bytes.ts';
import { oldVectors } from './old-vectors.ts';
import { type Vector, vectorFiles, vectorLines } from './vectors.ts';

const entries = await catalog();
const byFile = Map.groupBy(entries, (entry) => entry.file);

function checkVector(entry: CatalogEntry, vector: Vector): void {
  const bytes = new Uint8Array(Buffer.from(vector.b, 'base64'));
  const value = decode(entry, bytes, vector.v);
  assertSameAsKafka(entry, value, vector.j);
  assert.equal(base64(encode(entry, value, vector.v)), vector.b, `${vector.n} v${vector.v}`);
}

test('every API and record has a file of vectors, and there are no other files', () => {
  const wanted = [...byFile.keys(), 'errors', 'headers', 'record-batches', 'refusals'].sort();
  assert.deepEqual(vectorFiles().sort(), wanted);
});

for (const [file, messages] of byFile)
  test(`${file}: decodes the vectors of Java, and encodes them to the same bytes`, () => {
    const lines = vectorLines(file);
    for (const entry of messages) {
      const own = lines.filter((line) => line['n'] === entry.name);
      const vectors = own.filter((line) => 'b' in line) as unknown as Vector[];
      const versions = Array.from(
        { length: entry.maxVersion - entry.minVersion + 1 },
        (_, index) => entry.minVersion + index,
      );
      assert.deepEqual([...new Set(vectors.map((vector) => vector.v))], versions, entry.name);
      for (const vector of vectors) checkVector(entry, vector);
      assertSameDefaults(entry, own.find((line) => 'd' in line)!['d'] as JsonObject);
    }
  });

test('old versions: decodes the vectors of Kafka 3.9.1, and encodes them to the same bytes', () => {
  const vectors = Map.groupBy(oldVectors(), ({ n }) => n);
  const withOldVersions = entries.filter(({ api }) => api?.oldestVersion !== undefined);
  assert.deepEqual([...vectors.keys()].sort(), withOldVersions.map(({ name }) => name).sort());
  for (const entry of withOldVersions) {
    const own = vectors.get(entry.name)!;
    const versions = Array.from({ length: entry.minVersion }, (_, version) => version);
    assert.deepEqual([...new Set(own.map(({ v }) => v))], versions, entry.name);
    for (const vector of own) checkVector(entry, vector);
  }
});

test('error codes have the same number, name and retriability as in Kafka, and API keys match', () => {
  const lines = vectorLines('errors');
  assert.deepEqual({ ...errorCode }, Object.fromEntries(lines.map((line) => [line['name'], line['code']])));
  for (const line of lines) {
    assert.equal(errorName(line['code'] as number), line['name']);
    assert.equal(isRetriable(line['code'] as number), line['retriable'], line['name'] as string);
  }
  assert.equal(errorName(12345), 'UNKNOWN_12345');
  assert.equal(isRetriable(12345), false);
  const apis = [...allApis, ...apisWithoutCodec];
  assert.deepEqual({ ...apiKey }, Object.fromEntries(apis.map((api) => [api.name, api.key])));
});

test('version ranges, stable versions and header versions are the same as in Kafka', () => {
  const lines = vectorLines('headers').filter((line) => 'requestHeaders' in line);
  assert.equal(lines.length, allApis.length + apisWithoutCodec.length);
  for (const api of apisWithoutCodec) {
    const line = lines.find(({ key }) => key === api.key)!;
    const versionCount = (line['requestHeaders'] as readonly number[]).length;
    assert.equal(api.name, line['api']);
    assert.equal(api.stableVersion, line['stable'], api.name);
    assert.equal(api.stableVersion - api.minVersion + 1, versionCount, api.name);
  }
  for (const api of allApis) {
    const line = lines.find(({ key }) => key === api.key)!;
    const count = api.maxVersion - api.minVersion + 1;
    const isFlexible = Array.from(
      { length: count },
      (_, index) => api.minVersion + index >= api.flexibleVersion,
    );
    assert.equal(api.name, line['api']);
    assert.equal(api.stableVersion, line['stable'], api.name);
    assert.deepEqual(
      line['requestHeaders'],
      isFlexible.map((flexible) => (flexible ? 2 : 1)),
      api.name,
    );
    assert.deepEqual(
      line['responseHeaders'],
      isFlexible.map((flexible) => (flexible && api.name !== 'ApiVersions' ? 1 : 0)),
      api.name,
    );
  }
});
