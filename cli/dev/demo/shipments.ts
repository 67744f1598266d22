/** The Avro topic of the demo. Its subject has two versions: the records of the last two hours have a field that older ones lack. */
import { randomInt } from 'node:crypto';

import type { SecuritySettings } from '../../../common/base/security-protocol.ts';
import { type ChosenSchema, SchemaRegistry } from '../../../common/schemas/registry.ts';
import { RegistryClient } from '../../../common/schemas/registry-client.ts';
import {
  customerIn,
  type DemoTopic,
  hourMs,
  largeId,
  oneDay,
  pick,
  places,
  recordOf,
  visitors,
} from './shop.ts';

const name = 'shipments';
const partitions = 2;

const firstFields = [
  { name: 'orderId', type: 'long' },
  { name: 'carrier', type: { type: 'enum', name: 'Carrier', symbols: ['POST', 'COURIER', 'PICKUP'] } },
  { name: 'city', type: 'string' },
  { name: 'shippedAt', type: { type: 'long', logicalType: 'timestamp-millis' } },
];
const weightField = { name: 'weightGrams', type: ['null', 'int'], default: null };

/** Registers the schemas, unless an earlier start has done that. Rejects with SchemaError. */
export async function shipmentsTopic(settings: SecuritySettings, signal: AbortSignal): Promise<DemoTopic> {
  const register = async (fields: readonly object[]): Promise<ChosenSchema> => {
    const schema = JSON.stringify({ type: 'record', name: 'Shipment', namespace: 'shop', fields });
    const { id } = await new RegistryClient(settings, { signal }).register(`${name}-value`, { schema });
    return new SchemaRegistry(settings, { timeoutMs: 30_000 }).schema({ id });
  };
  const first = await register(firstFields);
  const second = await register([...firstFields, weightField]);
  const secondSinceMs = Date.now() - 2 * hourMs;
  return {
    name,
    partitions,
    configs: oneDay,
    rate: (timeMs) => 0.04 * visitors(timeMs),
    record(timeMs, partition) {
      const shipment = {
        orderId: String(largeId(timeMs)),
        carrier: pick(['POST', 'POST', 'COURIER', 'PICKUP']),
        city: pick(places).city,
        shippedAt: timeMs,
      };
      const value =
        timeMs < secondSinceMs
          ? first.encode(JSON.stringify(shipment))
          : second.encode(JSON.stringify({ ...shipment, weightGrams: randomInt(200, 9000) }));
      return recordOf(timeMs, customerIn(partition, partitions), value);
    },
  };
}
