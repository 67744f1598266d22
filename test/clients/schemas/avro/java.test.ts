/**
 * Compares our rules for Avro with Java's library, on generated schemas and changes of them. TEST_SCALE multiplies their number.
 * CAUDAL_SEED sets the seed.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';

import { Prng } from '../../../../common/base/prng.ts';
import type { AvroSchema } from '../../../../common/schemas/avro/parser.ts';
import { avroRules } from '../../../../common/schemas/avro/rules.ts';
import { SchemaError } from '../../../../common/schemas/codec.ts';
import { mustRun } from '../../../support/process.ts';
import { artifactJars, compileJava, smallJvm } from '../../../support/programs/java.ts';
import { isLongForm, scaled } from '../../../support/length.ts';
import { seedOfRun } from '../../../support/seed.ts';
import { skipWithout } from '../../../support/toolchain.ts';
import { type AvroCase, randomAvroCase } from '../../../support/schemas/random-avro.ts';

interface JavaSchema {
  readonly refusal?: string;
  readonly defect?: string;
  readonly canonical?: string;
  readonly resolved?: string;
}

interface JavaAnswer {
  readonly old: JavaSchema;
  readonly proposed: JavaSchema;
  readonly backward?: readonly string[];
  readonly forward?: readonly string[];
}

const seed = seedOfRun(1);
const caseCount = isLongForm ? scaled(3000) : 1000;
const skip = await skipWithout('java');

async function oracleClassPath(): Promise<string> {
  const jars = await artifactJars('avro-1.12.2', ['org.apache.avro:avro:1.12.2']);
  return compileJava('avro-oracle', [join(import.meta.dirname, 'AvroOracle.java')], `${jars}/*`);
}

// The download must not count against the time limit of the test.
const classPath = skip === false ? await oracleClassPath() : '';

async function askJava(cases: readonly AvroCase[]): Promise<JavaAnswer[]> {
  const input = cases.map((one) => `${JSON.stringify(one)}\n`).join('');
  const options = { input, timeoutMs: 600_000 };
  const { stdout } = await mustRun('java', [...smallJvm(), '-cp', classPath, 'AvroOracle'], options);
  const lines = stdout.toString().trimEnd().split('\n');
  assert.equal(lines.length, cases.length);
  return lines.map((line) => JSON.parse(line) as JavaAnswer);
}

/** Java knows a record only after its end. So it refuses three kinds of valid schemas, which we accept. */
function isFaultOfJava(error: string, { records }: AvroSchema): boolean {
  // A default belongs to a type that is not complete yet.
  if (/UnresolvedSchema|fields not set yet/.test(error)) return true;
  // A definition uses such a type, and is repeated. The generator repeats definitions in fields with this name.
  if (error.includes("Can't redefine")) return records.some(({ fields }) => fields.has('copy'));
  // A type in a namespace uses a record without a namespace, from inside that record.
  const missing = /Undefined schema: .*\.([^.]+)$/.exec(error)?.[1];
  return records.some(({ name }) => name === missing);
}

class AvroTally {
  readonly counts = new Map<string, number>();

  add(outcome: string): void {
    this.counts.set(outcome, this.of(outcome) + 1);
  }

  of(outcome: string): number {
    return this.counts.get(outcome) ?? 0;
  }
}

/** Returns the schema if both sides accept it. */
function checkSchema(
  text: string,
  { references }: AvroCase,
  java: JavaSchema,
  tally: AvroTally,
): AvroSchema | undefined {
  let schema: AvroSchema;
  try {
    schema = avroRules.parse(text, references);
  } catch (error) {
    if (!(error instanceof SchemaError) || java.refusal === undefined) throw error;
    tally.add('refused');
    return undefined;
  }
  if (java.refusal !== undefined) {
    assert.ok(isFaultOfJava(java.refusal, schema), java.refusal);
    tally.add('valid only here');
    return undefined;
  }
  const forms = avroRules.forms(schema);
  const defect = forms.defect ?? forms.minorDefect;
  assert.equal(forms.canonical, java.canonical);
  assert.equal(avroRules.format(schema, 'resolved'), java.resolved);
  if (defect === undefined && isFaultOfJava(java.defect ?? '', schema)) tally.add('valid only here');
  else {
    assert.equal(defect === undefined, java.defect === undefined, defect ?? java.defect ?? '');
    tally.add(defect === undefined ? 'valid' : 'valid only if stored');
  }
  return schema;
}

function checkCase(one: AvroCase, java: JavaAnswer, tally: AvroTally): void {
  const old = checkSchema(one.old, one, java.old, tally);
  const proposed = checkSchema(one.proposed, one, java.proposed, tally);
  if (old === undefined || proposed === undefined) return;
  for (const direction of ['backward', 'forward'] as const) {
    const rules: string[] = avroRules
      .compare(proposed, old, { direction, isLenient: false })
      .map(({ rule }) => rule);
    const expected = java[direction]!;
    assert.equal(rules.length === 0, expected.length === 0, `${direction}: ${rules.join()}`);
    // Java's exception for an ambiguous alias hides its other reasons.
    if (expected[0] !== 'AMBIGUOUS_FIELD_ALIAS') assert.equal(rules[0], expected[0], direction);
    tally.add(rules.length === 0 ? 'compatible' : 'incompatible');
    if (rules.length > 0) tally.add(expected[0]!);
  }
}

test("acceptance, text and compatibility of generated schemas equal those of Java's library", {
  skip,
}, async (t) => {
  const random = new Prng(seed);
  const cases = Array.from({ length: caseCount }, () => randomAvroCase(random));
  const answers = await askJava(cases);
  const tally = new AvroTally();
  for (const [index, one] of cases.entries()) {
    try {
      checkCase(one, answers[index]!, tally);
    } catch (cause) {
      const details = JSON.stringify({ ...one, java: answers[index] }, undefined, 2);
      throw new Error(`case ${index} of CAUDAL_SEED=${seed} differs: ${details}`, { cause });
    }
  }
  t.diagnostic(JSON.stringify(Object.fromEntries(tally.counts)));

  const assertShare = (outcome: string, share: number): void =>
    assert.ok(tally.of(outcome) >= share * caseCount, `only ${tally.of(outcome)} results are "${outcome}"`);
  for (const outcome of ['valid', 'compatible', 'incompatible']) assertShare(outcome, 0.3);
  for (const outcome of ['refused', 'valid only if stored']) assertShare(outcome, 0.05);
  for (const rule of [
    'TYPE_MISMATCH',
    'NAME_MISMATCH',
    'MISSING_UNION_BRANCH',
    'READER_FIELD_MISSING_DEFAULT_VALUE',
  ])
    assertShare(rule, 0.02);
  for (const rule of ['MISSING_ENUM_SYMBOLS', 'FIXED_SIZE_MISMATCH', 'AMBIGUOUS_FIELD_ALIAS'])
    assertShare(rule, 0.003);
  assert.ok(tally.of('valid only here') < 0.01 * caseCount);
});
