/** The Avro schemas of the records in a move. The source cluster keeps them in `_schemas`, in the format of Confluent's registry. */
import { Producer } from '../../../../client/producer.ts';
import { crc32c } from '../../../../common/base/hash/crc32c.ts';
import { confluentVersion } from '../../../support/schemas/stored-schemas.ts';
import { patienceMs } from '../../../support/patience.ts';
import type { MoveCluster } from './clusters.ts';

export interface OrderSchema {
  readonly schemaId: number;
  readonly schemaVersion: number;
}

/** The ids are not those that an empty registry would give. */
export const firstSchema: OrderSchema = { schemaId: 41, schemaVersion: 1 };
export const secondSchema: OrderSchema = { schemaId: 57, schemaVersion: 2 };

/** Each version after the first adds one of these. */
export const optionalFields: readonly string[] = ['coupon', 'gift'];

export function orderSchemaText(version: number): string {
  const added = optionalFields
    .slice(0, version - 1)
    .map((name) => ({ name, type: ['null', 'string'], default: null }));
  return JSON.stringify({
    type: 'record',
    name: 'Order',
    fields: [{ name: 'number', type: 'string' }, ...added],
  });
}

export async function registerAtSource(
  source: MoveCluster,
  { schemaId, schemaVersion }: OrderSchema,
): Promise<void> {
  const codecs = { crc32c, compression: undefined };
  const producer = await source.client.retry(() =>
    Producer.open(source.client, '_schemas', {
      acks: -1,
      codec: 'none',
      codecs,
      deliveryTimeoutMs: patienceMs,
    }),
  );
  const [key, value] = confluentVersion(
    'orders-value',
    schemaVersion,
    schemaId,
    orderSchemaText(schemaVersion),
  );
  await producer.send(0, {
    key: Buffer.from(JSON.stringify(key)),
    value: Buffer.from(JSON.stringify(value)),
    headers: [],
    timestamp: Date.now(),
  });
  await producer.flush();
}
