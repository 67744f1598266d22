/** The tool may ask Apache Kafka, which serves APIs that Caudal has no codec for. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { apiKey } from '../../common/protocol/api-keys.ts';
import { versionLines } from './broker-api-versions.ts';

test('each API that a broker serves has a usable version, also an API without a codec', () => {
  const served = new Map(Object.values(apiKey).map((key) => [key, { min: 0, max: 99 }]));
  const lines = versionLines(served);
  assert.equal(lines.length, served.size);
  for (const line of lines) assert.match(line, /: 0 to 99 \[usable: \d+\]$/);
  assert.ok(lines.includes('CreateDelegationToken(38): 0 to 99 [usable: 3]'));
  assert.ok(lines.includes('StreamsGroupHeartbeat(88): 0 to 99 [usable: 1]'));
});
