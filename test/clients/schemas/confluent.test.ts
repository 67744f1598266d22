/** Confluent's serializers and the command read each other's records, through the test registry. */
import { test } from 'node:test';

import { startPeer } from '../../support/peer.ts';
import { TestRegistry } from '../../support/schema-registry.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { assertBothDirections } from './confluent-records.ts';

test('each format works in both directions, with references and with a GUID in a header', {
  skip: await skipWithout('python'),
}, async (t) => {
  const peer = await startPeer();
  t.after(() => peer.remove());
  const registry = await TestRegistry.start();
  t.after(() => registry.stop());
  const cases = ['avro', 'json', 'protobuf'].flatMap((format) => [`${format}-reference`, `${format}-guid`]);
  await assertBothDirections(peer.bootstrap, registry.url, [...cases, 'bytes']);
});
