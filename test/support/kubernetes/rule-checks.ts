/** Checks objects against the validation rules of a kind, and remembers which rules the tests have covered. */
import assert from 'node:assert/strict';

import { admit } from '../../../operator/admission.ts';
import { objectSchema } from '../../../operator/api/custom-resource-definition.ts';
import type { Kind } from '../../../operator/api/kind.ts';
import type { CelRule, JsonSchema } from '../../../operator/api/schema.ts';

/** The messages of the rules that have rejected an object in a test. */
export const seen: Set<string> = new Set<string>();

export const named = (spec: object, name = 'x'): object => ({ metadata: { name }, spec });

export function takes(kind: Kind, spec: object, old?: object): void {
  assert.deepEqual(admit(kind, named(spec), old && admit(kind, named(old)).object).errors, []);
}

/** Asserts that the object is rejected with exactly this message at this path. */
export function refuses(
  kind: Kind,
  [spec, old]: readonly [object, object?],
  at: string,
  message: string,
): void {
  const former = old && admit(kind, named(old)).object;
  assert.deepEqual(admit(kind, named(spec), former).errors, [`.spec${at}: ${message}`]);
  seen.add(message);
}

function rulesOf(schema: JsonSchema): readonly CelRule[] {
  const own = (schema['x-kubernetes-validations'] ?? []) as readonly CelRule[];
  const inner = [...Object.values(schema.properties ?? {}), schema.items, schema.additionalProperties];
  return [...own, ...inner.flatMap((child) => (child === undefined ? [] : rulesOf(child)))];
}

export function untestedRules(kinds: readonly Kind[]): string[] {
  const messages = kinds.flatMap((kind) => rulesOf(objectSchema(kind)).map(({ message }) => message));
  return [...new Set(messages)].filter((message) => !seen.has(message));
}
