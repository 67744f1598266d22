// The check of an Avro payload, which builds no text, against its decoding. `CAUDAL_SEED` sets the seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { randomAvroCase } from '../../../test/support/schemas/random-avro.ts';
import { seedOfRun } from '../../../test/support/seed.ts';
import { Prng } from '../../base/prng.ts';
import { SchemaError } from '../codec.ts';
import { compileAvro } from './avro.ts';

const seed = seedOfRun(1);
const codecOf = (schema: object) => compileAvro(JSON.stringify(schema), []).codec([]);

function faultOf(read: () => unknown) {
  try {
    read();
    return undefined;
  } catch (error) {
    return (error as Error).message.replace(/, in the field .*/s, '');
  }
}

function* randomCodecs(random: Prng, count: number) {
  for (let index = 0; index < count; index++) {
    const { old, references } = randomAvroCase(random);
    try {
      const codec = compileAvro(old, references).codec([]);
      yield {
        text: old,
        codec,
        sample: codec.encode(JSON.stringify(codec.sample()), { skipsValidation: false }),
      };
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
    }
  }
}

test('check finds the fault that decode finds, in valid and in damaged payloads of random schemas', () => {
  const random = new Prng(seed);
  const counts = { valid: 0, invalid: 0 };
  for (const { text, codec, sample } of randomCodecs(random, 1_000))
    for (let changes = 0, bytes = [...sample]; changes < 8; changes++) {
      const payload = Uint8Array.from(bytes);
      const fault = faultOf(() => codec.decode(payload));
      assert.equal(
        faultOf(() => codec.check!(payload)),
        fault,
        `CAUDAL_SEED=${seed}: ${text} ${bytes}`,
      );
      counts[fault === undefined ? 'valid' : 'invalid']++;
      bytes = [...sample];
      bytes.splice(random.below(bytes.length + 1), random.below(2), random.pick([0, 1, 2, 4, 0x80, 0xff]));
    }
  assert.ok(counts.valid > 1_000 && counts.invalid > 1_000, JSON.stringify(counts));
});

test('check limits the number of values and their depth', () => {
  const billion = Uint8Array.of(0x80, 0xa8, 0xd6, 0xb9, 0x07, 0);
  for (const items of ['null', { type: 'record', name: 'Empty', fields: [] }])
    assert.throws(() => codecOf({ type: 'array', items }).check!(billion), /too many values/);
  const list = codecOf({ type: 'record', name: 'Node', fields: [{ name: 'next', type: ['null', 'Node'] }] });
  assert.throws(() => list.check!(new Uint8Array(1_000).fill(2)), /nested deeper/);
});

test('check names the innermost field of a fault', () => {
  const fields = [{ name: 'city', type: 'string' }];
  const codec = codecOf({
    type: 'record',
    name: 'Order',
    fields: [
      { name: 'address', type: { type: 'record', name: 'Address', fields } },
      { name: 'note', type: ['null', 'string'] },
    ],
  });
  assert.throws(() => codec.check!(Uint8Array.of(4, 65)), {
    message: 'it ends too early, in the field city',
  });
  assert.throws(() => codec.check!(Uint8Array.of(0, 4)), /the index 2, in the field note$/);
});
