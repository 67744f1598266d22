// Generated Protobuf files, and damaged texts and descriptors. TEST_SCALE multiplies the number of damaged ones. CAUDAL_SEED sets the seed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { optionsProto, randomProto } from '../../../test/support/random-proto.ts';
import { scaled } from '../../../test/support/length.ts';
import { seedOfRun } from '../../../test/support/seed.ts';
import { Prng } from '../../base/prng.ts';
import { SchemaError } from '../codec.ts';
import type { LinkedProto } from './linker.ts';
import { isMapEntry, type ProtoScope } from './model.ts';
import { protobufRules as rules } from './rules.ts';
import { loadProtobuf } from './schema.ts';

const seed = seedOfRun(55);
const count = scaled(200);
const references = [{ name: 'options.proto', text: optionsProto }];
const parse = (text: string): LinkedProto => rules.parse(text, references);

/** The indexes of all messages, as Python's serializer counts them. */
const placesOf = ({ messages }: ProtoScope): unknown[] =>
  messages.map((message) => (isMapEntry(message) ? 'entry' : [message.name, placesOf(message)]));

/** Checks what must hold for each schema that the registry accepts. */
function assertUsable(schema: LinkedProto): void {
  const { canonical, normalized } = rules.forms(schema);
  const stored = parse(canonical);
  assert.equal(rules.forms(stored).canonical, canonical);
  assert.equal(rules.forms(parse(normalized)).normalized, normalized);
  parse(rules.format(stored, 'serialized'));
  parse(rules.format(stored, 'ignore_extensions'));
  assert.deepEqual(rules.compare(stored, schema, { direction: 'backward', isLenient: false }), []);
  const loaded = loadProtobuf(canonical, references);
  for (const message of loaded.messages) loaded.typeOf(message).setup();
}

function mutatedText(random: Prng, text: string): string {
  const tokens = text.split(/(\w+|\S)/).filter((token) => token !== '');
  const odd = [
    '"',
    '/*',
    '\\',
    '\0',
    '__proto__',
    'constructor',
    '99999999999999999999',
    '-',
    '0',
    'group',
    'map',
    'option',
    'max',
  ];
  for (let left = random.between(1, 2); left > 0; left--) {
    const at = random.below(tokens.length);
    const isWord = /\w/.test(tokens[at]!);
    const similar = random.pick(tokens.filter((token) => /\w/.test(token) === isWord));
    tokens.splice(at, random.pick([0, 1, 1, 1, 4]), random.pick([similar, similar, '', random.pick(odd)]));
  }
  return tokens.join('');
}

function mutatedDescriptor(random: Prng, base64: string): string {
  const bytes = Buffer.from(base64, 'base64');
  for (let left = random.between(1, 2); left > 0; left--) {
    const at = random.below(bytes.length);
    bytes[at] = random.pick([random.below(256), random.below(20), bytes[at]! ^ 1, bytes[at]! ^ 8]);
  }
  return bytes.subarray(0, random.chance(0.05) ? random.below(bytes.length) : undefined).toString('base64');
}

test('a generated file and its descriptor have the same forms, in which each message keeps its indexes', () => {
  const random = new Prng(seed);
  for (let round = 0; round < count / 20; round++) {
    const text = randomProto(random, 'shop.v1');
    const schema = parse(text);
    const forms = rules.forms(schema);
    const context = `CAUDAL_SEED=${seed}, round ${round}`;
    assert.deepEqual(rules.forms(parse(rules.format(schema, 'serialized'))), forms, context);
    for (const form of [forms.canonical, forms.normalized])
      assert.deepEqual(placesOf(parse(form).file), placesOf(schema.file), context);
    assert.equal(rules.forms(parse(forms.normalized)).canonical, forms.normalized, context);
    assertUsable(schema);
  }
});

test('a damaged text or descriptor is refused with a SchemaError, or is a schema that can be stored and used', () => {
  const random = new Prng(seed);
  const outcomes = { accepted: 0, refused: 0 };
  let text = '';
  let descriptor = '';
  for (let round = 0; round < count; round++) {
    if (round % 20 === 0) {
      do text = randomProto(random, 'shop');
      while (text.length > 2500);
      descriptor = rules.format(parse(text), 'serialized');
    }
    const damaged = round % 2 === 0 ? mutatedText(random, text) : mutatedDescriptor(random, descriptor);
    let schema: LinkedProto | undefined;
    try {
      schema = parse(damaged);
      outcomes.accepted += 1;
      assertUsable(schema);
    } catch (error) {
      if (schema !== undefined || !(error instanceof SchemaError))
        throw new Error(`CAUDAL_SEED=${seed}, round ${round}:\n${damaged}`, { cause: error });
      outcomes.refused += 1;
    }
  }
  assert.ok(outcomes.accepted > count / 50 && outcomes.refused > count / 2, JSON.stringify(outcomes));
});
