// Retention also limits the active segment, so a log with large or long-lived segments does not exceed its retention settings.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';

import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';
import { segmentSizesIn } from '../../support/log-bytes.ts';
import { eventually } from '../../support/brokers/peer-fixture.ts';
import { batchOfBytes } from '../../support/wire/batch.ts';
import { WireClient } from '../../support/wire/client.ts';

const kept = 1_000_000;
const batch = 500_000;

let broker: CaudalPeer;
let client: WireClient;

before(async () => {
  const settings = { 'log.retention.check.interval.ms': '100', 'log.segment.delete.delay.ms': '0' };
  broker = await startCaudal({ settings });
  client = await WireClient.connect(broker.bootstrap);
});
after(async () => {
  await client.close();
  await broker.remove();
});

const segmentsOf = (topic: string): Promise<number[]> =>
  segmentSizesIn(join(broker.dataFolder, `${topic}-0`));

const sum = (bytes: readonly number[]): number => bytes.reduce((total, more) => total + more, 0);

test('a log with an active segment above retention.bytes is reduced, but keeps at least retention.bytes', async () => {
  // The default segment.bytes is 1 GiB, so no segment gets full.
  await client.createTopic('sized', { configs: { 'retention.bytes': String(kept) } });
  for (let sent = 0; sent < 3; sent++) {
    for (let part = 0; part < 4; part++) await client.append('sized', batchOfBytes(batch));
    // All batches between two retention checks are in one segment. Wait until a check has rolled the segment and a small batch has
    // started the next one.
    const segments = await eventually(
      async () => {
        await client.append('sized', batchOfBytes(100));
        return segmentsOf('sized');
      },
      (now) => (now.at(-1) ?? kept) < kept && sum(now) <= 2 * kept + 4 * batch,
    );
    assert.ok(sum(segments) >= kept, `only ${segments.join()} bytes are left`);
  }
  assert.ok((await client.logStart('sized')) > 0);
});

test('an active segment is deleted when all its records have expired, even without new writes', async () => {
  await client.createTopic('aged', { configs: { 'retention.ms': '1' } });
  await client.append('aged', batchOfBytes(batch));
  await eventually(
    () => segmentsOf('aged'),
    (now) => sum(now) === 0,
  );
});
