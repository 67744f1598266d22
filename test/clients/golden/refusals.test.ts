/**
 * Encodes messages with a value in a field that the version lacks. Kafka ignores some of these values and rejects others. Our
 * codecs must do the same, for each field and version.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { ProtocolError } from '../../../common/protocol/protocol-error.ts';
import { Writer } from '../../../common/protocol/writer.ts';
import type { Field } from '../../../scripts/protocol-grammar.ts';
import { primitives } from '../../../scripts/protocol-grammar.ts';
import { catalog, type CatalogEntry, type Fields } from '../../support/messages/catalog.ts';
import { vectorLines } from './vectors.ts';

interface UnsupportedField {
  readonly path: string;
  readonly version: number;
  readonly refused: boolean;
}

/** Returns a message with defaults, but with `value` in the field at `path`. Arrays on the path have one element. */
function messageWith(entry: CatalogEntry, path: readonly string[], value: (field: Field) => unknown): Fields {
  const root = entry.defaults();
  let place = root;
  let fields = entry.message.fields;
  for (const [index, name] of path.entries()) {
    const field = fields.find((candidate) => candidate.name === name)!;
    if (index === path.length - 1) {
      place[name] = value(field);
      break;
    }
    const inner = entry.defaults(field.type);
    place[name] = field.array ? [inner] : inner;
    place = inner;
    fields = field.fields;
  }
  return root;
}

function fieldAt(entry: CatalogEntry, path: readonly string[]): Field | undefined {
  let fields: readonly Field[] = entry.message.fields;
  let field: Field | undefined;
  for (const name of path) {
    field = fields.find((candidate) => candidate.name === name);
    fields = field?.fields ?? [];
  }
  return field;
}

function otherThanDefault(entry: CatalogEntry, field: Field): unknown {
  const one = (): unknown => {
    if (!primitives.has(field.type)) {
      const structure = entry.defaults(field.type);
      for (const inner of field.fields) structure[inner.name] = otherThanDefault(entry, inner);
      return structure;
    }
    if (field.type === 'bool') return field.defaultText !== 'true';
    if (field.type === 'string') return 'other';
    if (field.type === 'uuid') return 'BwAAAAAAAAAHAAAAAAAAAA';
    if (field.type === 'bytes' || field.type === 'records') return new Uint8Array([7]);
    return 77;
  };
  return field.array ? [one()] : one();
}

test('a value in a field that the version lacks is rejected or ignored like in Kafka', async () => {
  const entries = new Map((await catalog()).map((entry) => [entry.name, entry]));
  const counts = { refused: 0, dropped: 0 };
  for (const line of vectorLines('refusals') as unknown as UnsupportedField[]) {
    const [name, ...path] = line.path.split('.');
    const entry = entries.get(name!);
    const field = entry === undefined ? undefined : fieldAt(entry, path);
    // The Java classes still have fields that no version of Kafka 4.4 uses. Our schemas do not.
    if (entry === undefined || field === undefined) continue;
    const message = messageWith(entry, path, () => otherThanDefault(entry, field));
    const write = (): void => entry.write(new Writer(), message, line.version);
    const where = `${line.path} in version ${line.version}`;
    if (line.refused) {
      assert.throws(
        write,
        (error) => error instanceof ProtocolError && error.message.includes(path.at(-1)!),
        where,
      );
      assert.ok(field.strict, where);
      counts.refused++;
    } else {
      assert.doesNotThrow(write, where);
      counts.dropped++;
    }
  }
  assert.ok(counts.refused > 300 && counts.dropped > 300, JSON.stringify(counts));
});

test('a null array is rejected in a version in which the array is not nullable', async () => {
  const metadata = (await catalog()).find((entry) => entry.name === 'MetadataRequest')!;
  const all = { ...metadata.defaults(), topics: null };
  assert.throws(() => metadata.write(new Writer(), all, 0), /version 0 cannot carry .*topics/);
  assert.doesNotThrow(() => metadata.write(new Writer(), all, 1));
});

test('a null string is encoded as an empty string in a version in which it is not nullable', async () => {
  const join = (await catalog()).find((entry) => entry.name === 'JoinGroupResponse')!;
  const write = (protocolName: string | null): string => {
    const writer = new Writer();
    join.write(writer, { ...join.defaults(), protocolName }, 6);
    return Buffer.from(writer.toBytes()).toString('hex');
  };
  assert.equal(write(null), write(''));
});
