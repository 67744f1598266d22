/** The schemas and values of the tests of serializers. */
import { join } from 'node:path';

import type { SchemaType } from '../../../../common/port/schema-checks.ts';
import { mustRun } from '../../../support/process.ts';
import { bufCommand } from '../../../support/programs/buf.ts';
import type { SerializerRequest } from './drivers.ts';

export type Sample = Pick<SerializerRequest, 'type' | 'schema' | 'descriptors' | 'message' | 'value'>;

export const order: object = { id: 'ñ-7', count: 3, customer: { name: 'Ann' } };

/** Compiles a file of the folder `proto` with its imports. */
export async function descriptorsOf(file: string): Promise<string> {
  const [node, buf] = await bufCommand();
  const flags = ['--exclude-source-info', '--as-file-descriptor-set', '--output', '-'];
  const cwd = join(import.meta.dirname, 'proto');
  const { stdout } = await mustRun(node, [buf, 'build', '--path', file, ...flags], {
    cwd,
    timeoutMs: 300_000,
  });
  return stdout.toString('base64');
}

const avroRecord = (name: string, fields: object): object => ({
  type: 'record',
  name,
  namespace: 'shop',
  fields: Object.entries(fields).map(([field, type]: [string, unknown]) => ({ name: field, type })),
});

const jsonObject = (title: string, properties: object): object => ({ title, type: 'object', properties });

const avroCustomer = avroRecord('Customer', { name: 'string' });
const avroOrder = (customer: unknown): object =>
  avroRecord('Order', { id: 'string', count: 'int', customer });
const jsonCustomer = jsonObject('Customer', { name: { type: 'string' } });
/** The client of kafkajs finds a reference by its `$id`. */
const identifiedCustomer = { $id: 'customer.json', ...jsonCustomer };
const jsonOrder = (customer: object): object =>
  jsonObject('Order', { id: { type: 'string' }, count: { type: 'integer' }, customer });

/** For each type, an order and an incompatible change of it. */
export async function orderSamples(): Promise<Record<SchemaType, { first: Sample; changed: Sample }>> {
  const changedValue = { count: 'three' };
  return {
    AVRO: {
      first: { type: 'AVRO', schema: JSON.stringify(avroOrder(avroCustomer)), value: order },
      changed: {
        type: 'AVRO',
        schema: JSON.stringify(avroRecord('Order', { count: 'string' })),
        value: changedValue,
      },
    },
    JSON: {
      first: { type: 'JSON', schema: JSON.stringify(jsonOrder(jsonCustomer)), value: order },
      changed: {
        type: 'JSON',
        schema: JSON.stringify(jsonObject('Order', { count: { type: 'string' } })),
        value: changedValue,
      },
    },
    PROTOBUF: {
      first: {
        type: 'PROTOBUF',
        descriptors: await descriptorsOf('order.proto'),
        message: 'shop.Events.Order',
        value: { ...order, at: '2024-02-29T01:02:03Z', tags: { gift: 1 } },
      },
      changed: {
        type: 'PROTOBUF',
        descriptors: await descriptorsOf('changed.proto'),
        message: 'shop.Changed',
        value: changedValue,
      },
    },
  };
}

export interface ReferringSample {
  readonly type: SchemaType;
  /** The name by which `schema` refers to `customer`. */
  readonly name: string;
  readonly customer: object;
  readonly schema: object;
}

export const referringSamples: readonly ReferringSample[] = [
  { type: 'AVRO', name: 'shop.Customer', customer: avroCustomer, schema: avroOrder('shop.Customer') },
  {
    type: 'JSON',
    name: 'customer.json',
    customer: identifiedCustomer,
    schema: jsonOrder({ $ref: 'customer.json' }),
  },
];
