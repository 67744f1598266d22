// The content that an id stands for, and its GUID. Other metadata or other rules make another schema, because clients get both by the id.

import type {
  RuleSetJson,
  SchemaMetadataJson,
  SchemaReferenceJson,
} from '../../../common/admin-api/schema-registry.ts';
import { md5 } from '../../../common/base/hash/md5.ts';
import { joinBytes } from '../../../common/protocol/old-formats/join-bytes.ts';

export const schemaTypes = ['AVRO', 'JSON', 'PROTOBUF'] as const;

export interface SchemaContent {
  readonly type: (typeof schemaTypes)[number];
  readonly text: string;
  readonly references: readonly SchemaReferenceJson[];
  readonly metadata: SchemaMetadataJson | undefined;
  readonly ruleSet: RuleSetJson | undefined;
}

/** Most schemas have no references, and share this array. */
export const noReferences: readonly SchemaReferenceJson[] = [];

export const isSameJson = (one: unknown, other: unknown): boolean =>
  one === other || JSON.stringify(one) === JSON.stringify(other);

export const isSameContent = (one: SchemaContent, other: SchemaContent): boolean =>
  one.text === other.text &&
  one.type === other.type &&
  isSameJson(one.references, other.references) &&
  isSameJson(one.metadata, other.metadata) &&
  isSameJson(one.ruleSet, other.ruleSet);

const encoder = new TextEncoder();
const hexDigits = '0123456789abcdef';

export const utf8Length = (text: string): number => encoder.encode(text).length;

/** Holds a short text while it is hashed. An allocation would take longer than the hash. */
const scratch = new Uint8Array(32 * 1024);

function bytesOf(parts: readonly (string | number)[]): Uint8Array {
  const [first] = parts;
  if (parts.length === 1 && typeof first === 'string' && first.length * 3 <= scratch.length)
    return scratch.subarray(0, encoder.encodeInto(first, scratch).written);
  return joinBytes(
    parts.map((part) =>
      typeof part === 'string'
        ? encoder.encode(part)
        : Uint8Array.of(part >>> 24, part >>> 16, part >>> 8, part),
    ),
  );
}

/** Returns the MD5 of the parts in the form of a UUID. A number counts as four bytes. */
export function digestOf(parts: readonly (string | number)[]): string {
  const codes: number[] = [];
  const digest = md5(bytesOf(parts));
  for (let index = 0; index < digest.length; index++) {
    if (index >= 4 && index <= 10 && index % 2 === 0) codes.push('-'.charCodeAt(0));
    codes.push(hexDigits.charCodeAt(digest[index]! >> 4), hexDigits.charCodeAt(digest[index]! & 15));
  }
  // A string that is built by concatenation would keep all its pieces in memory.
  return String.fromCharCode(...codes);
}

/** The GUID depends only on the content, so a schema keeps it in every context and in a copy of the registry. */
export function guidOf({ text, references, metadata, ruleSet }: SchemaContent): string {
  const parts: (string | number)[] = [text];
  for (const { name, subject, version } of references) parts.push(name, subject, version);
  if (metadata !== undefined || ruleSet !== undefined) parts.push(JSON.stringify({ metadata, ruleSet }));
  return digestOf(parts);
}
