// Confluent's server can add, remove and list the tags inside the text of a schema. This registry cannot, so it refuses each request
// whose result would differ. Otherwise a rule that encrypts the fields with a tag would silently find none.

import { isAbsent, isJsonFields } from '../contracts.ts';
import { RegistryRefusal } from '../refusal.ts';
import type { SchemaContent } from '../schema-content.ts';

/** It may also be true for a schema that only mentions these words. */
export const mayHaveTags = ({ type, text }: SchemaContent): boolean =>
  type === 'PROTOBUF'
    ? /confluent\.\w+_meta/.test(text) && /\btags\b/.test(text)
    : text.includes('"confluent:tags"');

const remedy =
  'Write the tags into the text of the schema: "confluent:tags" in Avro and JSON Schema, and (confluent.field_meta).tags in Protobuf.';

export function checkNoTagChanges(body: unknown): void {
  if (!isJsonFields(body)) return;
  for (const field of ['schemaTagsToAdd', 'schemaTagsToRemove']) {
    const value = body[field];
    if (isAbsent(value) || (Array.isArray(value) && value.length === 0)) continue;
    throw new RegistryRefusal('invalidBody', `The field ${field} is not supported. ${remedy}`);
  }
}

export const propagatesTags = (body: unknown): boolean =>
  isJsonFields(body) && [true, 'true'].some((yes) => yes === body['propagateSchemaTags']);

/** Yields `PATH_ID TAG` for each tag. It yields empty strings in between, so that the caller can pause in a large schema. */
type TagSteps = Iterable<string>;

/** Numbers a path in a schema, such as that of a field. Paths as strings could need memory quadratic in the size of the text. */
type PathIdOf = (parent: number, name: string) => number;

/** An item of an array is known by its name if it has one, so the fields of Avro may change their order. */
function* tagsOfJson(root: unknown, pathIdOf: PathIdOf): TagSteps {
  const open: (readonly [value: unknown, pathId: number])[] = [[root, 0]];
  for (const [value, pathId] of open) {
    for (const [key, inner] of Object.entries(value ?? {}) as [string, unknown][]) {
      yield '';
      if (typeof inner !== 'object') continue;
      if (key === 'confluent:tags' && Array.isArray(inner)) {
        for (const tag of inner) if (typeof tag === 'string') yield `${pathId} ${tag}`;
        continue;
      }
      const name = Array.isArray(value) && isJsonFields(inner) ? inner['name'] : undefined;
      open.push([inner, pathIdOf(pathId, typeof name === 'string' ? name : key)]);
    }
  }
}

/** Comments, strings, words, and the signs that structure a file. No pattern can fail after a long match. */
const protobufToken = /\/\/.*|\/\*[^]*?(?:\*\/|$)|(["'])(?:(?!\1)[^\\]|\\[^])*\1?|\w+|[{}=;]/g;

function* tagsOfProtobuf(text: string, pathIdOf: PathIdOf): TagSteps {
  const blocks = [0];
  let word = '';
  // A statement with a value is known by the word before its first equals sign.
  let statement: { readonly pathId: number; depth: number; hasMeta: boolean } | undefined;
  for (const [token, quote] of text.matchAll(protobufToken)) {
    yield '';
    if (quote !== undefined) {
      if (statement?.hasMeta === true && word === 'tags') yield `${statement.pathId} ${token.slice(1, -1)}`;
    } else if (/^\w/.test(token)) {
      if (statement !== undefined && token.endsWith('_meta')) statement.hasMeta = true;
      // The name of an option such as (confluent.message_meta).tags comes before the equals sign.
      if (statement === undefined && token.endsWith('_meta') && word === 'confluent')
        statement = { pathId: pathIdOf(blocks.at(-1) ?? 0, token), depth: 0, hasMeta: true };
      word = token;
    } else if (statement === undefined) {
      if (token === '=') statement = { pathId: pathIdOf(blocks.at(-1) ?? 0, word), depth: 0, hasMeta: false };
      else if (token === '{') blocks.push(pathIdOf(blocks.at(-1) ?? 0, word));
      else if (token === '}') blocks.pop();
    } else if (token === '{') statement.depth++;
    else if (token === '}') statement.depth--;
    else if (token === ';' && statement.depth <= 0) statement = undefined;
  }
}

/** Two results can be compared if they share `pathIds`. */
export function tagsOf({ type, text }: SchemaContent, pathIds: Map<string, number>): TagSteps {
  const pathIdOf: PathIdOf = (parent, name) => {
    const key = `${parent} ${name}`;
    if (!pathIds.has(key)) pathIds.set(key, pathIds.size + 1);
    return pathIds.get(key)!;
  };
  if (type === 'PROTOBUF') return tagsOfProtobuf(text, pathIdOf);
  try {
    return tagsOfJson(JSON.parse(text), pathIdOf);
  } catch (error) {
    // Only the same text surely has the same tags.
    if (error instanceof SyntaxError) return [text];
    throw error;
  }
}

export const missingTagRefusal = (): RegistryRefusal =>
  new RegistryRefusal(
    'invalidBody',
    `The field propagateSchemaTags is not supported, and the schema lacks a tag of the latest version. Remove the field, or propagate.schema.tags of the serializer. ${remedy}`,
  );

export function checkNoTagsToFind(schema: SchemaContent): void {
  if (!mayHaveTags(schema)) return;
  throw new RegistryRefusal(
    'badRequest',
    'The parameter findTags is not supported. Remove it, and read the tags in the text of the schema.',
  );
}
