// A view applies pages of batches: in short turns, and past batches that cannot be decoded.

import assert from 'node:assert/strict';
import test from 'node:test';
import { avroOf, batchOfPairs, confluentVersion } from '../../../test/support/schemas/stored-schemas.ts';
import { batchOf, record } from '../../../test/support/wire/batch.ts';
import { nodeCompression } from '../../../common/os/compression.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { compressionCodec } from '../../../common/port/compression.ts';
import { silentLogger } from '../../../common/port/logger.ts';
import { fetchSchemasResponse } from '../../../common/protocol/generated/fetch-schemas.ts';
import { SchemasView } from './schemas-view.ts';

const newView = (): SchemasView =>
  new SchemasView({ compression: nodeCompression, timers: systemTimers, logger: silentLogger }, undefined);

test('a large compressed batch is applied in several turns of the event loop', async () => {
  const count = 10_000;
  const pairs = Array.from({ length: count }, (_, at) =>
    confluentVersion(`s${at}`, 1, at + 1, avroOf(`N${at}`)),
  );
  const bytes = await batchOfPairs(pairs, compressionCodec.zstd);
  const view = newView();
  const taken = view.take(fetchSchemasResponse({ batches: [{ bytes }], nextOffset: count }));
  let mostInOneTurn = 0;
  while (view.nextOffset === 0) {
    const before = view.state.counts.versions;
    await new Promise(setImmediate);
    mostInOneTurn = Math.max(mostInOneTurn, view.state.counts.versions - before);
  }
  await taken;
  assert.equal(view.state.counts.versions, count);
  assert.ok(mostInOneTurn < 3_000, `${mostInOneTurn} records were applied in one turn`);
});

test('a batch that cannot be decompressed or decoded is counted, and the batches after it are applied', async () => {
  const payload = Uint8Array.of(9, 9, 9, 9);
  const batches = [
    batchOf([record('x')], { payload, attributes: compressionCodec.gzip }),
    batchOf([record('x')], { payload }),
    await batchOfPairs([confluentVersion('orders', 1, 1, avroOf('Order'))]),
  ];
  const view = newView();
  await view.take(fetchSchemasResponse({ batches: batches.map((bytes) => ({ bytes })), nextOffset: 3 }));
  assert.equal(view.skipped, 2);
  assert.equal(view.state.counts.versions, 1);
});
