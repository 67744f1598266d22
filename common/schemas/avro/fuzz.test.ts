/**
 * Gives damaged Avro schemas to the rules and to the codec. They must return or throw SchemaError, and an accepted schema must have a
 * stable text. TEST_SCALE multiplies the number of schemas. CAUDAL_SEED sets the seed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { type AvroCase, randomAvroCase } from '../../../test/support/schemas/random-avro.ts';
import { isLongForm, scaled } from '../../../test/support/length.ts';
import { seedOfRun } from '../../../test/support/seed.ts';
import { Prng } from '../../base/prng.ts';
import { SchemaError } from '../codec.ts';
import { compileAvro } from './avro.ts';
import { avroRules } from './rules.ts';

const seed = seedOfRun(1);
const caseCount = scaled(4000);
/** A case usually takes less than a millisecond. Only the long form judges by time. */
const caseCpuMsMax = isLongForm ? 2000 : Infinity;

const token = /"(?:[^"\\]|\\.)*"|[\w.+-]+|[^]/g;
const oddValues = [
  'null',
  'true',
  '[]',
  '{}',
  '-0',
  '1e999',
  '""',
  '"."',
  '"__proto__"',
  '"\\ud800"',
  '"constructor"',
];
const oddCharacters = [
  '"',
  '\\',
  '/*',
  '//',
  '[',
  '{',
  ',',
  ':',
  '\0',
  '\ufeff',
  '\ud800',
  '-',
  '['.repeat(5000),
];

function damaged(text: string, random: Prng): string {
  const tokens = text.match(token)!;
  if (random.chance(0.25)) {
    tokens.splice(random.below(tokens.length), random.pick([0, 1, 1000]), random.pick(oddCharacters));
    return tokens.join('');
  }
  // A value in the place of another one leaves the JSON valid, and so reaches the parser of types.
  const places = [...tokens.keys()].filter((at) => /^["\w-]/.test(tokens[at]!) && tokens[at + 1] !== ':');
  for (let left = random.between(1, 2); left > 0 && places.length > 0; left--)
    tokens[random.pick(places)] = random.chance(0.5) ? random.pick(oddValues) : tokens[random.pick(places)]!;
  return tokens.join('');
}

function unlessRefused<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof SchemaError) return undefined;
    throw error;
  }
}

/** Returns true if the rules accept the text. */
function check(text: string, { old, references }: AvroCase): boolean {
  const compiled = unlessRefused(() => compileAvro(text, references));
  const schema = unlessRefused(() => avroRules.parse(text, references));
  if (schema === undefined) return false;
  assert.notEqual(compiled, undefined);
  const forms = avroRules.forms(schema);
  const other = unlessRefused(() => avroRules.parse(old, references)) ?? schema;
  for (const direction of ['backward', 'forward'] as const)
    avroRules.compare(schema, other, { direction, isLenient: false });
  if ((forms.defect ?? forms.minorDefect) !== undefined) return true;

  const stored = avroRules.forms(avroRules.parse(forms.canonical, references));
  const normalized = avroRules.forms(avroRules.parse(forms.normalized, references));
  const resolved = avroRules.forms(avroRules.parse(avroRules.format(schema, 'resolved'), []));
  for (const again of [stored, normalized, resolved])
    assert.equal(again.defect ?? again.minorDefect, undefined);
  // Java writes an alias without its leading dot, and the alias then gets the namespace of its type.
  if (!text.includes('".')) {
    assert.deepEqual(stored, forms);
    assert.equal(normalized.normalized, forms.normalized);
  }
  return true;
}

test('a damaged Avro schema is refused with SchemaError, or has a text that parses to the same text', () => {
  const random = new Prng(seed);
  let accepted = 0;
  for (let index = 0; index < caseCount; index++) {
    const one = randomAvroCase(random);
    const text = damaged(one.proposed, random);
    const before = process.threadCpuUsage();
    try {
      if (check(text, one)) accepted++;
      assert.ok(process.threadCpuUsage(before).user / 1000 < caseCpuMsMax, 'the case took too long');
    } catch (cause) {
      throw new Error(`case ${index} of CAUDAL_SEED=${seed}: ${JSON.stringify({ text, ...one })}`, { cause });
    }
  }
  assert.ok(accepted > 0.1 * caseCount && accepted < 0.9 * caseCount, `${accepted} were accepted`);
});
