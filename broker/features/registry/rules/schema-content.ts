// The content that an id stands for, and its GUID. Other metadata or other rules make another schema, because clients get both by the id.
//
// The metadata and the rules together are the *contract* (`contracts.ts`). An id belongs to one context, but a GUID is a hash of the
// content.

import type {
  RuleSetJson,
  SchemaMetadataJson,
  SchemaReferenceJson,
  SchemaRuleJson,
} from '../../../../common/admin-api/schema-registry.ts';
import { md5 } from '../../../../common/base/hash/md5.ts';
import { joinBytes } from '../../../../common/protocol/old-formats/join-bytes.ts';
import { ruleDefaults, rulePhases, unlessEmpty } from './contracts.ts';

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
export const digestOf = (parts: readonly (string | number)[]): string => uuidOfDigest(md5(bytesOf(parts)));

export function uuidOfDigest(digest: Uint8Array): string {
  const codes: number[] = [];
  for (let index = 0; index < digest.length; index++) {
    if (index >= 4 && index <= 10 && index % 2 === 0) codes.push('-'.charCodeAt(0));
    codes.push(hexDigits.charCodeAt(digest[index]! >> 4), hexDigits.charCodeAt(digest[index]! & 15));
  }
  // A string that is built by concatenation would keep all its pieces in memory.
  return String.fromCharCode(...codes);
}

function hashOf({ text, references }: SchemaContent, contract: string): string {
  const parts: (string | number)[] = [text];
  for (const { name, subject, version } of references) parts.push(name, subject, version);
  if (contract !== '') parts.push(contract);
  return digestOf(parts);
}

/** Joins the strings of a value. JavaScript lists keys that are numbers first, so the keys are sorted again. */
function joined(value: unknown): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value)) return value.join('');
  const fields = (value ?? {}) as Readonly<Record<string, unknown>>;
  return Object.keys(fields)
    .sort()
    .map((key) => key + joined(fields[key]))
    .join('');
}

const hashedRuleFields = 'name doc kind mode type tags params expr onSuccess onFailure'.split(' ');
const flag = '\u0001';

function joinedRule(rule: SchemaRuleJson): string {
  const whole: SchemaRuleJson = { ...ruleDefaults, ...rule };
  return (
    hashedRuleFields.map((field) => joined(whole[field])).join('') + (whole['disabled'] === true ? flag : '')
  );
}

/**
 * The GUID as Confluent computes it. It depends only on the content, so a schema keeps it in every context and in every other registry.
 * Empty metadata gives another GUID than none, and so does an empty rule set.
 */
export function guidOf(content: SchemaContent): string {
  const { metadata, ruleSet } = content;
  let contract = '';
  if (metadata !== undefined)
    contract += flag + [metadata.tags, metadata.properties, metadata.sensitive].map(joined).join('');
  if (ruleSet !== undefined) {
    const rules = rulePhases.flatMap((phase) => ruleSet[phase] ?? []);
    contract += flag + rules.map(joinedRule).join('') + (ruleSet.enableAt ?? '');
  }
  return hashOf(content, contract);
}

/** Unlike `guidOf`, this separates the parts of the metadata and the rules. So `{a: "bc"}` and `{ab: "c"}` get different values. */
export function distinctGuidOf(content: SchemaContent): string {
  const { metadata, ruleSet } = content;
  const hasContract = metadata !== undefined || ruleSet !== undefined;
  return hashOf(content, hasContract ? JSON.stringify({ metadata, ruleSet }) : '');
}

/** All GUIDs that records may have for this content. Release 0.2.0 used `distinctGuidOf`, and knew no `enableAt`. */
export function computedGuidsOf(content: SchemaContent): string[] {
  const { type, text, references, metadata, ruleSet } = content;
  if (metadata === undefined && ruleSet === undefined) return [guidOf(content)];
  const { enableAt, ...rules } = ruleSet ?? {};
  const guids = [guidOf(content), distinctGuidOf(content)];
  if (enableAt !== undefined)
    guids.push(distinctGuidOf({ type, text, references, metadata, ruleSet: unlessEmpty(rules) }));
  return guids;
}

/** Returns the empty metadata and the empty rule set of `content`. The state has neither, but their record keeps them for the GUID. */
export function emptyPartsOf({ metadata, ruleSet }: SchemaContent): Partial<SchemaContent> | undefined {
  const isEmpty = (part: object | undefined): boolean =>
    part !== undefined && unlessEmpty(part) === undefined;
  return unlessEmpty({ ...(isEmpty(metadata) && { metadata }), ...(isEmpty(ruleSet) && { ruleSet }) });
}
