/** `make registry`: Confluent's serializers and the command read each other's records, through Apicurio Registry. */
import { test } from 'node:test';

import { startPeer } from '../../support/peer.ts';
import { startApicurio } from '../../support/programs/apicurio.ts';
import { assertBothDirections } from './confluent-records.ts';

test('each format works in both directions through Apicurio Registry', async (t) => {
  const peer = await startPeer();
  t.after(() => peer.remove());
  const registry = await startApicurio();
  t.after(() => registry.stop());
  await assertBothDirections(peer.bootstrap, registry.url, ['avro', 'json', 'protobuf']);
});
