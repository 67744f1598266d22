// With `validateFields`, the property `confluent:reserved` of the metadata lists names that no top-level field may have.

import { isJsonFields, propertyOf } from '../contracts.ts';
import { quoted } from '../refusal.ts';
import type { SchemaContent } from '../schema-content.ts';

const reservedProperty = 'confluent:reserved';

function reservedNames(content: SchemaContent | undefined): Set<string> {
  const names = propertyOf(content?.metadata, reservedProperty)?.split(',') ?? [];
  return new Set(names.map((name) => name.trim()).filter((name) => name !== ''));
}

/** The canonical text has one declaration in each line, and indents each level by two spaces. */
function protobufFields(canonical: string): string[] {
  const names: string[] = [];
  let isInMessage = false;
  let isInOneof = false;
  for (const line of canonical.split('\n')) {
    if (/^\S/.test(line)) isInMessage = line.startsWith('message ');
    else if (/^ {2}\S/.test(line)) isInOneof = line.startsWith('  oneof ');
    const [, indent, name] = /^( {2}| {4})(?!option )\S[^=]* (\w+) = \d/.exec(line) ?? [];
    if (isInMessage && name !== undefined && (indent === '  ' || isInOneof)) names.push(name);
  }
  return names;
}

function topLevelFields({ type, text }: SchemaContent): unknown[] {
  if (type === 'PROTOBUF') return protobufFields(text);
  const schema: unknown = JSON.parse(text);
  if (!isJsonFields(schema)) return [];
  const { fields, properties } = schema;
  if (type === 'JSON') return isJsonFields(properties) ? Object.keys(properties) : [];
  return Array.isArray(fields) ? fields.filter(isJsonFields).map((field) => field['name']) : [];
}

/** `content` must have a canonical text. */
export function reservedFieldProblems(content: SchemaContent, previous: SchemaContent | undefined): string[] {
  const reserved = reservedNames(content);
  const removed = [...reservedNames(previous).difference(reserved)].map(
    (name) =>
      `RESERVED_FIELD_REMOVED at ${quoted(name)}: The new schema has the reserved field ${name} removed from ${reservedProperty}. Keep it in that list.`,
  );
  const fields = new Set(reserved.size === 0 ? [] : topLevelFields(content));
  const used = [...reserved]
    .filter((name) => fields.has(name))
    .map(
      (name) =>
        `FIELD_CONFLICTS_WITH_RESERVED_FIELD at ${quoted(name)}: A field of the new schema conflicts with the reserved field ${name}. Rename the field.`,
    );
  return [...removed, ...used];
}
