/** Confluent's serializers and the command read each other's records, through the registry of the broker. */
import { test } from 'node:test';

import { startCaudal } from '../../support/caudal.ts';
import { skipWithout } from '../../support/toolchain.ts';
import { assertBothDirections } from './confluent-records.ts';

test('each format works in both directions, with references and with a GUID in a header', {
  skip: await skipWithout('python'),
}, async (t) => {
  const broker = await startCaudal({ registry: true });
  t.after(() => broker.remove());
  const cases = ['avro', 'json', 'protobuf'].flatMap((format) => [`${format}-reference`, `${format}-guid`]);
  await assertBothDirections(broker.bootstrap, broker.registryUrl, [...cases, 'bytes']);
});
